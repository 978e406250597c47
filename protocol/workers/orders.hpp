// Commands of operators on their way from a voter to a worker. docs/internals/rules.md 21.15.
//
// The voter repeats an order until it hears the outcome. The worker carries it out once, as a command of its own host.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

struct GivenOrder {
    std::uint64_t command{};  // Of the operator.
    Incarnation life{};
    std::string name{};  // Of that worker, for the answer.
    bool is_leaving{};  // By its last heartbeat.
    Request request{};
    Time repeat_at = long_ago;
};

struct TakenOrder {
    Request request{};
    std::uint64_t command{};
    Time heard_at{};  // Last. It is forgotten when the voter has stopped repeating it.
    std::optional<Response> outcome{};
};

struct Orders {
    // The numbers of the commands that orders become. Those of the worker's own host count from 1.
    static constexpr std::uint64_t first_command = std::uint64_t{1} << 63U;

    std::vector<GivenOrder> given{};
    std::vector<TakenOrder> taken{};
    std::uint64_t next_command = first_command;
};

}  // namespace bellwether::protocol
