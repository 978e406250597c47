// Which voters were there at one moment, as far as this node can know: it heard each of them before that moment, and
// each echoes something that was sent after it. docs/internals/protocol.md 6.11.
#pragma once

#include <map>
#include <optional>

#include "protocol/base/types.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

class Attendance {
public:
    // A moment has the name of what this node had sent last: `last_sent` is now. `echoed` is of this node, too.
    void hear(Instance peer, Sent echoed, Sent last_sent);

    [[nodiscard]] bool has(NodeId peer, Sent moment) const;
    [[nodiscard]] bool has(Instance peer, Sent moment) const;

    // A moment, `first` or later, for which this holds. Only those at which a peer has come need a look: between
    // them the others only go.
    template <class Condition>
    [[nodiscard]] std::optional<Sent> find(Sent first, const Condition& holds) const {
        if (holds(first)) return first;
        for (const auto& [peer, stay] : stays_) {
            if (stay.from > first && holds(stay.from)) return stay.from;
        }
        return std::nullopt;
    }

private:
    struct Stay {
        Incarnation life{};
        Sent from{};
        Sent until{};
    };
    std::map<NodeId, Stay> stays_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
