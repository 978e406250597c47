// Transfers that an operator asked of this node, and that another node, the leader, carries out.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/election/context.hpp"

namespace bellwether::protocol {

class ForwardedTransfers {
public:
    // Its answer, or the lack of one within `patience`, is passed on to the operator.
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
