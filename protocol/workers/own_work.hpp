// Follows the sessions of this host, and keeps a track record for each service and set that they stand for. It decides
// nothing in an election. docs/internals/rules.md, "Work that fails".
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "protocol/messages/trace.hpp"
#include "protocol/step/event.hpp"
#include "protocol/workers/track_record.hpp"

namespace bellwether::protocol {

class OwnWork {
public:
    // A session has joined. The calls of scheduled jobs are left out: their records tell how they fare.
    void join(Time now, const Setup& setup, SessionId id, const SessionJoin& wish);
    void hear(Time now, const SessionEvent& event);
    void see(Time now, Duration lease, const Decision& decision);
    // Whether the election of that session could be led here now, or is paused.
    void note_wait(Time now, SessionId id, bool may_lead, bool is_paused);
    void expect_trial(Time now, const ElectionName& set);

    [[nodiscard]] std::vector<WorkReport> reports(Time now) const;  // Sorted by name.
    [[nodiscard]] std::vector<WorkStatus> status(Time now) const;

private:
    struct Work {
        TrackRecord record;
        std::uint16_t shards{};
        bool is_service{};
        std::size_t sessions{};
        bool was_stopped{};  // Cleanly, since the last session joined.
        Time left_at{};  // The last session.
        WorkEnd last_failure{};
    };
    struct Seat {
        ElectionName work{};
        std::uint16_t shards{};
        std::uint16_t shard{};
        bool is_of_package{};
        bool runs{};
        Time spared_until = long_ago;  // The daemon ends its work, so a death is no failure.
    };

    void judge(Time now, Seat& seat, const WorkEnd& end);
    void leave(Time now, const Seat& seat);
    [[nodiscard]] static bool is_kept(const Work& work, Time now);

    std::map<ElectionName, Work> works_;
    std::map<SessionId, Seat> seats_;
};

}  // namespace bellwether::protocol
