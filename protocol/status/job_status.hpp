// The last run of a scheduled job, on any host, as a part of the status.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/base/types.hpp"

namespace bellwether::protocol {

// Times are seconds since 1970.
struct JobStatus {
    ElectionName election{};
    std::uint64_t period_s{};
    std::uint64_t slot{};
    std::string slot_text{};  // In the time zone of the call.
    std::string host{};
    Token token{};
    std::string result{};  // A word of docs/control.md.
    std::uint64_t exit_status{};
    std::uint64_t last_success{};  // 0: none is known.
    std::string disagreement{};  // Other durations or time zones with which it is called; "" if there are none.
    std::uint64_t missed_slot{};  // The newest that was called and not run since the last success; 0: there is none.
    std::string missed_slot_text{};
    std::string missed_cause{};
    std::uint64_t overdue_after_s{};  // 0: the file does not say how often it must succeed.
    std::uint64_t without_success_s{};  // Since its last success, or since it was declared.
    std::vector<std::string> callers{};  // The hosts that called it in its last two slots; empty if that is not known.
    std::vector<std::string> obstacles{};  // "on b: ...", for each host that could not have run the last slot.
    bool is_uncertain{};  // This node does not know what a majority knows.
    bool is_out_of_memory{};  // The kernel has killed its last run.
    bool was_stuck{};  // Its last run gave no sign of life for too long.
    // For `run --slot`: the slot of the last run, the missed one, and the one that an overdue job lacks. Each is "" if
    // such a call would be refused.
    std::string make_up_run{};
    std::string make_up_missed{};
    std::string make_up_overdue{};
    std::uint64_t failures_in_a_row{};  // Runs since the last success. One that may be under way does not count.
    std::string failed_slot_text{};  // Of the newest of those,
    std::string failed_host{};  // and where it ran.
    std::vector<std::string> standing_back{};  // The hosts that let others go first, because it kept failing there.
    bool can_make_up{};  // Always true in a status.
    // As the three above, if only `run --slot` with `--again` would be accepted.
    std::string again_run{};
    std::string again_missed{};
    std::string again_overdue{};
    std::string failed_result{};  // Of the run of `failed_slot_text`, as `result`.
    std::uint64_t unfinished_in_a_row{};  // Those of `failures_in_a_row` that were interrupted, or have no known end.
    bool has_returned{};  // Its last run is interrupted, because it returned without an error while its daemon stopped.

    [[nodiscard]] bool is_overdue() const { return overdue_after_s != 0 && without_success_s > overdue_after_s; }
};

}  // namespace bellwether::protocol
