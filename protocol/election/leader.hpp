// What a leader remembers: its lease, the deadlines that it gave to local processes, and the hand-over that is under
// way.
//
// In a hand-over the leader lets go (steps down) in favour of its heir, the successor that it has chosen. A session is
// a local process that wants to lead. Numbers in brackets are rules of docs/internals/rules.md.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/election/requester.hpp"
#include "protocol/peers/lease.hpp"

namespace bellwether::protocol {

struct HandOver {
    // `probing`: the leader waits for the heir to say whether it could win. `expiring`: the leader waits until no local
    // process may act any more.
    enum class Phase : std::uint8_t { probing, expiring };
    NodeId heir{};
    Reason reason{};
    Phase phase = Phase::probing;
    Time deadline{};  // The heir must answer by then, or be heard again if it has fallen silent.
    std::uint64_t request{};
    Duration hold{};
    std::vector<NodeId> tried{};  // All heirs asked in this hand-over, the present one included.
    bool any_heir{};  // If this heir cannot win, the leader may ask the next best node.
    Requester requester{};
};

struct Leader {
    Term term{};
    Lease lease;
    std::uint16_t holder = 1;
    bool has_held = false;  // A session has been granted the present token, so the next grant needs a new token.
    Time won_at{};
    Reason reason{};
    Time valid_until = long_ago;  // The last deadline that this leader has announced to local subscribers.
    bool is_hidden = false;  // The leader has asked its local sockets to show that deadline to no more subscribers.
    // The last deadline that a subscriber has really seen. The sockets report it in answer to that request.
    std::optional<Time> shown_until{};
    std::optional<HandOver> handover{};
    // The lease has been long enough for an early stop: in an outage, the work is asked to stop before the lease
    // ends (17.14).
    bool has_had_long_lease = false;
    // The metadata of the session that was granted `token()`. The leader keeps it after that session has ended, because
    // the token is still announced until the next grant (17.12).
    std::vector<std::uint8_t> metadata{};
    std::uint32_t metadata_version{};
    Time last_step_until = long_ago;  // A step of a leader that lost its lease may run until then (17.20).

    [[nodiscard]] Token token() const { return token_of(term, holder); }
    // From then on, this host passes a lock on if another host waits for it, so that a busy host cannot keep the
    // lock (19.19).
    [[nodiscard]] Time end_of_turn() const { return won_at + turn_of_lock; }
    // Until then a local process may act on a deadline that this leader has announced.
    [[nodiscard]] Time believed_until() const { return shown_until.value_or(valid_until); }
    // Whether a local process may still act on an announced deadline, in which case the leader must not let go. The
    // call also asks the local sockets to hide the last deadline. Until they report which deadline was really seen, the
    // last announced one counts (11.3).
    [[nodiscard]] bool may_be_believed(const Context& context) {
        const bool may = context.host.now < believed_until();
        if (may && !is_hidden) {
            is_hidden = true;
            context.host.actions.emplace_back(HideDeadline{context.election, valid_until});
        }
        return may;
    }
};

// The state of a node that has just let go. Its heartbeats name the heir until a new leader is heard, or the heir's
// time is up (11.4).
struct Departure {
    NodeId heir{};
    bool is_after_stepping_down{};  // The node had stepped down earlier, and led again only because no other node did.
    Reason reason{};
    Time until{};
    Time hold_until{};
    Requester requester{};
};

// A leader has let go in favour of a worker (a host that leads without a vote) that an operator has named. The other
// candidates wait for that worker (21.16).
struct NamedWorker {
    Incarnation life{};
    Token after{};  // The highest token known at that time. A leader with a higher token ends the wait.
    Time until = long_ago;  // The wait ends then at the latest.
    Time hold_until = long_ago;
};

}  // namespace bellwether::protocol
