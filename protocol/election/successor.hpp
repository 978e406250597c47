// This node as the heir of a leader: first asked if it could follow, then named. docs/internals/rules.md 11.1 to 11.5.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "protocol/election/rehearsal.hpp"

namespace bellwether::protocol {

// A leader names this node as its heir.
struct Nomination {
    NodeId leader{};
    Reason reason{};
    Duration hold{};
    Term passed_on{};  // A leader of the first release passes its lease of this term on; 0: it has let go.
};

class Successor {
public:
    // A leader asks. If this node may follow at all, it rehearses with `probe`, and answers when it knows.
    void prepare(const Context& context, const Transfer& transfer, const std::optional<VoteRequest>& probe);
    // Whether the reply was one to the probe.
    [[nodiscard]] bool count(const VoteReply& reply) { return rehearsal_.count(reply); }
    void answer_if_known(const Context& context);
    [[nodiscard]] bool is_asked() const { return rehearsal_.is_under_way(); }
    [[nodiscard]] Time deadline() const { return rehearsal_.deadline(); }

    void nominate(const Nomination& nomination) { nomination_ = nomination; }
    [[nodiscard]] std::optional<Nomination> take_nomination() { return std::exchange(nomination_, std::nullopt); }

private:
    void answer(const Context& context, bool is_ready);

    Rehearsal rehearsal_;
    NodeId leader_{};
    std::uint64_t transfer_{};  // The leader's request, answered by its number.
    std::optional<Nomination> nomination_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
