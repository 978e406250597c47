// Sets up CURVE, the encryption of ZeroMQ, on the sockets between nodes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <zmq.hpp>

#include "node/config/config.hpp"
#include "node/config/secret.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::node {

// A listener must set one of these domains so that libzmq asks the ZAP handler.
inline constexpr const char* mesh_domain = "mesh";
inline constexpr const char* workers_domain = "workers";

// The bytes that a frame takes on a connection besides its content: at most so many, and so many more if encrypted.
inline constexpr std::size_t zmtp_overhead = 9;
inline constexpr std::size_t encryption_overhead = 33;

// A way to connect to a peer: encrypted if `server_key` is set, which the peer must prove to own, or in plain text.
struct Way {
    std::string server_key;
    [[nodiscard]] bool is_plain() const { return server_key.empty(); }
    friend bool operator==(const Way&, const Way&) = default;
};
// The ways to try, beginning with the most likely one in this mode.
[[nodiscard]] std::vector<Way> ways_to(const NodeConfig& peer, SecurityMode mode);

[[nodiscard]] constexpr bool listens_encrypted(SecurityMode mode) { return mode >= SecurityMode::serve; }

// Endpoints that are bound from now on accept only clients that the ZAP handler admits.
void listen_encrypted(zmq::socket_t& listener, const KeyPair& own, const char* domain = mesh_domain);

// The key of this node for encrypted connections that the socket opens from now on.
void show_own_key(zmq::socket_t& connecting, const KeyPair& own);
// Applies to connections that are opened from now on.
void choose_way(zmq::socket_t& connecting, const Way& way);

// The sender of a message from an encrypted listener, and the key with which it connected.
struct Proof {
    protocol::NodeId sender{};
    std::string_view key;  // Valid as long as the message.
};
// Pass the last part: libzmq forgets the properties of the first one when the socket was polled.
[[nodiscard]] Proof proof_of(const zmq::message_t& payload);

// The ZAP handler's reply that makes libzmq attach the key to each message.
[[nodiscard]] std::string key_property(std::string_view key);

}  // namespace bellwether::node
