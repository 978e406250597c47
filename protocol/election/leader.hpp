// What a leader remembers: its lease, the deadlines that it gave, and the hand-over that is under way.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/election/requester.hpp"
#include "protocol/peers/lease.hpp"

namespace bellwether::protocol {

struct HandOver {
    enum class Phase : std::uint8_t { probing, expiring };
    NodeId heir{};
    Reason reason{};
    Phase phase = Phase::probing;
    Time deadline{};  // The heir has to answer before it, or to be heard again after a silence.
    std::uint64_t request{};
    Duration hold{};
    std::vector<NodeId> tried{};  // All heirs asked in this hand-over, the present one included.
    bool any_heir{};  // Another may be tried if this one is unable.
    Requester requester{};
};

struct Leader {
    Term term{};
    Lease lease;
    std::uint16_t holder = 1;
    bool has_held = false;  // A session was granted the token of this holder.
    Time won_at{};
    Reason reason{};
    Time valid_until = long_ago;  // The last deadline announced.
    bool is_hidden = false;  // No subscriber is to be shown it any more.
    std::optional<Time> shown_until{};  // The last one that any was shown, known some time after that.
    std::optional<HandOver> handover{};
    bool has_had_long_lease = false;  // So its work is asked to stop before that ends (17.14).
    // Of the session that was granted token(). It outlasts that session, because the token is announced until the next.
    std::vector<std::uint8_t> metadata{};
    std::uint32_t metadata_version{};

    [[nodiscard]] Token token() const { return token_of(term, holder); }
    // From then on, this host passes a lock on if another host waits for it.
    [[nodiscard]] Time end_of_turn() const { return won_at + turn_of_lock; }
    // A process of this host may act on a deadline until then.
    [[nodiscard]] Time believed_until() const { return shown_until.value_or(valid_until); }
    // 11.3. Whether a process of this host may still act on a deadline that it was shown. It asks to hide the last one
    // announced, which counts until the answer comes.
    [[nodiscard]] bool may_be_believed(const Context& context) {
        const bool may = context.host.now < believed_until();
        if (may && !is_hidden) {
            is_hidden = true;
            context.host.actions.emplace_back(HideDeadline{context.election, valid_until});
        }
        return may;
    }
};

// The node leads no more. It names its heir until it hears a claim or the heir has had its time.
struct Departure {
    NodeId heir{};
    bool is_after_stepping_down{};  // It had led again while no other node did.
    Reason reason{};
    Time until{};
    Time hold_until{};
    Requester requester{};
};

// A leader has let go in favour of a worker that an operator has named (21.16).
struct NamedWorker {
    Incarnation life{};
    Token after{};  // A higher claim ends it,
    Time until = long_ago;  // and so does this time.
    Time hold_until = long_ago;
};

}  // namespace bellwether::protocol
