// The records of one job that say how it stands. The status shows them, the ledger keeps them, and `--again` repeats
// one.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/jobs/record.hpp"

namespace bellwether::protocol::jobs {

// The records of one job, in no order. Valid until the ledger changes.
using Records = std::vector<const Record*>;

// A node, or the workers of one name. Those that found a slot done share one note, and count as one more (23.8).
using Caller = std::pair<NodeId, std::string_view>;
[[nodiscard]] Caller caller_of(const Record& record);

// Each is null if there is none.
struct Outline {
    Outline(const Records& records, TimeOfDay now);

    const Record* last_run{};  // Of the newest slot that was claimed.
    const Record* run_before{};  // Of an earlier slot.
    const Record* last_success{};
    const Record* last_miss{};  // Of the newest slot that was called and not run, until the job next succeeds (19.10).
    const Record* declaration{};  // The oldest, until the job first succeeds.
    std::map<Caller, const Record*> last_calls{};

    [[nodiscard]] bool has(const Record& record) const;
    [[nodiscard]] bool has_fault() const {
        return last_miss != nullptr || (last_run != nullptr && !last_run->has_succeeded());
    }
    // The last one that was run or missed.
    [[nodiscard]] const Record* to_repeat() const;
};

// The highest round that was claimed in this slot, or in one that collides with it.
[[nodiscard]] std::uint32_t last_round(const Records& records, const Slot& slot);

}  // namespace bellwether::protocol::jobs
