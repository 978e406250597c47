// Turns requests of people and scripts into commands, and remembers which client gets each answer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "protocol/messages/local_messages.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

class CommandDispatcher {
public:
    explicit CommandDispatcher(const protocol::Setup& setup) : self_{setup.own().name}, members_(setup.members) {}

    // After a reload: other nodes.
    void change(std::vector<protocol::Member> members) { members_ = std::move(members); }

    // Returns a command with a new id for the state machine, or the reply that refuses the request. "status" and
    // "reload" are no commands and are handled elsewhere. `work_above` cannot end while the caller waits.
    using Outcome = std::variant<protocol::Command, protocol::ControlReply>;
    [[nodiscard]] Outcome accept(std::uint64_t caller, const protocol::ControlRequest& request,
                                 const std::vector<protocol::ElectionName>& work_above = {});

    struct Delivery {
        std::uint64_t caller{};
        protocol::ControlReply reply;
    };
    // Returns nothing if no client waits for this answer, as after a shutdown.
    [[nodiscard]] std::optional<Delivery> answer(const protocol::Answer& answer);

private:
    struct Waiting {
        std::uint64_t caller{};
        std::uint64_t request{};
    };

    [[nodiscard]] std::string names_of_nodes() const;
    [[nodiscard]] std::optional<protocol::ControlReply> error_in(const protocol::ControlRequest& request) const;

    std::string self_;
    std::vector<protocol::Member> members_;
    std::map<std::uint64_t, Waiting> waiting_;
    std::uint64_t last_id_ = 0;
};

}  // namespace bellwether::node
