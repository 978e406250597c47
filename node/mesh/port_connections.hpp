// What the port for workers knows of each connection that has sent a message, and which ones it keeps. Only the latest
// connection of a life that the core has admitted is safe from being replaced by a new one when the port is full.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <zmq.hpp>

#include "node/guard/connection_limiter.hpp"
#include "node/mesh/port_budget.hpp"
#include "node/mesh/port_socket.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::node {

struct PortConnection {
    int fd = -1;
    std::string ends;  // They show whether the descriptor still belongs to this connection.
    std::string address;  // For the log.
    std::optional<protocol::Incarnation> life;  // The first that it has spoken for.
    PortBudget budget;
    Unsent unsent = std::make_shared<Unsent::element_type>(0);
    bool awaits_answer = false;  // To a heartbeat.
    std::size_t silent_looks = 0;
    std::string key{};  // That it has shown.
    std::string old_worker{};  // Its name and version, if that is too old.
};

// A connection is known by its routing id.
class PortConnections {
public:
    explicit PortConnections(ConnectionLimiter& limiter) : limiter_{limiter} {}

    // The connection by which `payload` has come.
    [[nodiscard]] PortConnection& hear(std::uint32_t id, const zmq::message_t& payload);
    [[nodiscard]] PortConnection* find(std::uint32_t id);  // Null if it is not known.
    [[nodiscard]] std::string address_of(std::uint32_t id) const;  // "" if it is not known.
    [[nodiscard]] std::string_view key_of(std::uint32_t id) const;  // Likewise.
    [[nodiscard]] std::size_t size() const { return connections_.size(); }
    [[nodiscard]] std::vector<std::string> old_workers() const;  // Sorted, and each once.

    // The core has answered a heartbeat of this known connection.
    void note_admission(std::uint32_t id, bool is_admitted);

    // The admitted lives whose latest connection has closed since the last call.
    [[nodiscard]] std::vector<protocol::Incarnation> take_closed();

    // Closes and forgets those that have sent nothing during so many calls, and returns how many were still open. It
    // counts calls and not time, so that a pause of this daemon closes none.
    [[nodiscard]] std::size_t drop_silent(std::size_t looks);

private:
    ConnectionLimiter& limiter_;
    std::unordered_map<std::uint32_t, PortConnection> connections_;
    std::map<protocol::Incarnation, std::uint32_t> kept_;  // Each is in `connections_`.
};

}  // namespace bellwether::node
