// All records that a node knows. Each change gets the next position, so the disk and every other node need only one
// number to say how much they have. Positions count within one incarnation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocol/jobs/record.hpp"

namespace bellwether::protocol::jobs {

// A node that has so many records takes no more calls. It takes twice as many from other nodes.
inline constexpr std::size_t max_records = 50'000;
// So long after its last slot a job disappears from the status.
inline constexpr Seconds job_shown_for = std::chrono::days{30};

// The records of one job, in no order. Valid until the ledger changes.
using Records = std::vector<const Record*>;

// The record of the newest slot that was claimed, and of the newest that succeeded; nullptr if there is none.
[[nodiscard]] const Record* last_run(const Records& records, TimeOfDay now);
[[nodiscard]] const Record* last_success(const Records& records, TimeOfDay now);

// One transaction for the disk.
struct Write {
    std::vector<Record> forgotten{};
    std::vector<Record> changed{};
};

class Ledger {
public:
    struct Page {
        std::vector<Record> records{};
        std::uint64_t upto{};
        bool has_more{};
    };

    Ledger(const std::vector<Record>& on_disk, Time now);

    // Changes nothing if the claim is known at this stage or a later one.
    void merge(const Record& record, Time now);
    // Drops the records that no call can collide with any more, except those that the status shows.
    void forget(Moment now);

    [[nodiscard]] std::size_t size() const { return log_.size(); }
    [[nodiscard]] std::vector<ElectionName> elections() const;
    [[nodiscard]] Records of(const ElectionName& election) const;

    [[nodiscard]] std::uint64_t position() const { return position_; }
    [[nodiscard]] Page after(std::uint64_t known) const;

    // Nothing while a write is under way, or if the disk has everything.
    [[nodiscard]] std::optional<Write> begin_write();
    void end_write();
    [[nodiscard]] bool is_stored(std::uint64_t upto) const { return upto <= stored_; }

private:
    struct Entry {
        Record record{};
        Time learned_at{};
    };

    [[nodiscard]] bool may_be_asked_for(const Entry& entry, Moment now) const;

    std::map<std::uint64_t, Entry> log_;  // By the position of the last change.
    std::map<ElectionName, std::map<ClaimId, std::uint64_t>> positions_;
    std::uint64_t position_ = 0;
    std::uint64_t stored_ = 0;
    std::optional<std::uint64_t> writing_;
    std::vector<Record> forgotten_;  // Still on disk.
};

}  // namespace bellwether::protocol::jobs
