// An operator may ask any node to transfer the leadership, but only the leader can do that. This class passes such
// commands on to the leader, and the leader's answers back to the operator.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

class ForwardedTransfers {
public:
    // Sends the command to `leader`. The operator gets the leader's answer, or a timeout if none comes within
    // `patience`.
    void forward(const Context& context, NodeId leader, NodeId target, Duration hold, std::uint64_t command,
                 Duration patience, Incarnation target_life = {});
    void on_response(const Context& context, const Response& response);
    void give_up_the_late(const Context& context);
    [[nodiscard]] Time next_deadline(Time now) const;

private:
    struct Forwarded {
        std::uint64_t command{};
        std::uint64_t request{};
        NodeId to{};
        Time deadline{};
    };
    std::vector<Forwarded> pending_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
