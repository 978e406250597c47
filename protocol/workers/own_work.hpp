// Follows the runs of this host, and keeps a track record for each service and set. No token or deadline depends on it.
// docs/internals/rules.md, "Work that fails".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/messages/trace.hpp"
#include "protocol/step/event.hpp"
#include "protocol/workers/failure_series.hpp"
#include "protocol/workers/past_outages.hpp"
#include "protocol/workers/track_record.hpp"

namespace bellwether::protocol {

class OwnWork {
public:
    explicit OwnWork(Duration trial) : trial_{trial} {}

    // A session has joined. The calls of scheduled jobs are left out: their records tell how they fare.
    void join(Time now, SessionId id, const SessionJoin& wish);
    // Returns how the run of that session has ended, if the event tells of an end.
    [[nodiscard]] std::optional<WorkEnd> hear(Time now, const SessionEvent& event, bool is_required);
    // Also sets Decision::failure, for the history.
    void see(Time now, Duration lease, Decision& decision);
    // Whether the election of that session could be led here now, or is paused.
    void note_wait(Time now, SessionId id, bool may_lead, bool is_paused);
    void expect_trial(Time now, const ElectionName& set);
    void hear_of(Time now, const std::vector<PastOutage>& outages, bool passes_them_on);

    // The token of the last failed run, if this service has failed twice in a row; otherwise 0.
    [[nodiscard]] Token repeated_failure(Time now, const ElectionName& service) const;
    // Names the work whose runs have failed and still keep their tokens; "" if there is none.
    [[nodiscard]] std::string resting_work(Time now, bool is_worker) const;
    [[nodiscard]] std::vector<PastOutage> past_outages(Time now) const { return outages_.to_tell(now); }
    [[nodiscard]] std::vector<WorkReport> reports(Time now) const;  // Sorted by name.
    [[nodiscard]] std::vector<WorkStatus> status(Time now) const;

private:
    struct Work {
        TrackRecord record;
        FailureSeries failures{record.early()};  // With all unasked ends.
        FailureSeries unasked_ends{record.early()};  // Hang-ups, and ends that only look like a clean stop.
        WorkEnd last_failure{};
        Token last_counted{};  // Of the last run in `failures`.
        std::uint16_t shards{};
        bool is_service{};  // By the word of its process.
        bool is_lock{};  // Likewise.
        bool is_required{};
        bool reports_end{};
        std::size_t sessions{};
        bool was_stopped{};  // Cleanly, since the last session joined.
        Time left_at{};  // The last session.

        [[nodiscard]] bool may_be_lock() const { return !is_service && !is_required; }
    };
    struct Run {
        Token token{};
        Time granted_at{};
        bool is_open{};  // It has no verdict yet.
        bool has_hung_up{};
        Time spared_until = long_ago;  // The daemon ends its work, so a death or a hang-up is no failure.
        std::optional<WorkEnd> end{};  // The first one that was told.
    };
    struct Seat {
        ElectionName work{};
        std::uint16_t shards{};
        std::uint16_t shard{};
        bool is_of_package{};
        bool tells_late{};
        bool reports_start{};
        Run run{};  // The last one.
    };

    void hear_alive(Time now, const Seat& seat, const SessionAlive& alive);
    [[nodiscard]] std::optional<WorkEnd> hear_hang_up(Time now, Seat& seat);
    [[nodiscard]] WorkEnd hear_unasked_stop(Time now, Seat& seat, WorkEnd end);
    [[nodiscard]] bool count_unasked_end(Time now, const Seat& seat);
    void hear_end(Time now, Seat& seat, const WorkEnd& end);
    void judge(Time now, Seat& seat, const WorkEnd& end);
    void leave(Time now, const Seat& seat);
    void clear(Work& work) const;
    [[nodiscard]] bool has_process_for(const ElectionName& work) const;
    [[nodiscard]] static bool ends_with_its_process(const Work& work, Time now);
    [[nodiscard]] static bool is_kept(const Work& work, Time now);
    [[nodiscard]] static bool is_shown(const Work& work, Time now);

    Duration trial_;
    std::map<ElectionName, Work> works_;
    std::map<SessionId, Seat> seats_;
    std::set<SessionId> resting_;  // They have frozen or reported a failure, and keep their tokens.
    PastOutages outages_;
};

}  // namespace bellwether::protocol
