// Says in words why there is no connection to a peer.
#pragma once

#include <optional>
#include <string>

#include "node/mesh/attempts.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

struct Hindrance {
    protocol::LinkFault fault{};
    std::string text{};
    bool is_unreachable{};  // No connection comes about, so no handshake has failed.
};

// `name` is the host as the configuration has it.
[[nodiscard]] Hindrance hindrance_of_handshake(const Failure& failure, const std::string& name);

// A connection logs its failure by itself, and does not know whether other voters hear that daemon.
[[nodiscard]] std::string words_for_log(const Hindrance& hindrance);

// "cannot reach PLACE: connection refused". Without a failure it gives no reason.
[[nodiscard]] Hindrance hindrance_of_reaching(const std::optional<Failure>& failure, const std::string& place);

// Explains that the name leads to this host itself; empty if it does not, or is no name.
[[nodiscard]] std::string misdirection_of(const std::string& name, const std::string& address);

// The connection is up, and the daemon there is not heard (15.3).
[[nodiscard]] Hindrance hindrance_of_old_version();

}  // namespace bellwether::node
