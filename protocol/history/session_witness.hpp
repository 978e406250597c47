// Follows the sessions of this host, and knows how the one that led an election has ended.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/history/change.hpp"
#include "protocol/messages/trace.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

class SessionWitness {
public:
    struct End {
        Cause cause{};
        Time last_sign{};  // Of the process.
        std::uint8_t exit_status{};
        bool has_died{};  // The process has ended without a word.
        session::Failure failure{};
    };

    explicit SessionWitness(Duration lease) : lease_{lease} {}

    // The same judgement of a session on a worker, by its report.
    [[nodiscard]] static End end_on_worker(Time now, const WorkEnd& report);

    void see(Time now, const SessionEvent& event);
    // Returns the end of a session, if that is the decision and the session was the last one to lead its election.
    [[nodiscard]] std::optional<End> see(Time now, const Decision& decision);
    // The session that leads is still there, and its work was killed for want of a lease.
    [[nodiscard]] bool is_killed(const ElectionName& election) const;

private:
    struct Seen {
        End end{};  // Its cause is unknown while the session goes on.
        Time killed_at = long_ago;  // Its time was nearly over then.
    };

    void note_end(Time now, Seen& seen, const WorkEnd& told) const;

    Duration lease_;
    std::map<SessionId, Seen> sessions_;
    std::map<ElectionName, SessionId> leaders_;
};

}  // namespace bellwether::protocol
