// Sets the options of the sockets between nodes: sizes, queues and timeouts. None of them keeps its default.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include <zmq.hpp>

#include "node/config/values.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::node {

inline constexpr std::chrono::milliseconds usual_retransmit{200};  // Of Linux.
// With keys, a handshake takes nearly four round trips. A longer wait would delay the next address of the peer.
inline constexpr std::chrono::milliseconds longest_handshake{6000};

// The timeouts of ZeroMQ and TCP, derived from the timing of the mesh.
struct LinkWaits {
    std::chrono::milliseconds ping;  // Between two pings, which only detect dead connections.
    std::chrono::milliseconds pong;  // Until a connection without an answer to it is closed.
    std::chrono::milliseconds connect;  // Until TCP is connected.
    std::chrono::milliseconds handshake;  // From there until ZeroMQ's handshake is complete.
    std::chrono::milliseconds retransmit;  // Until TCP repeats a lost packet, on top of the round trip.
    std::chrono::milliseconds silence;  // Until the connection of a silent worker is closed. Workers send no pings.
    std::chrono::milliseconds doubt{};  // Until another connection is dialed beside a silent one; 0 means never.
};
[[nodiscard]] LinkWaits link_waits(const protocol::Params& params);

void set_publisher_options(zmq::socket_t& publisher, const LinkWaits& waits);
void set_subscriber_options(zmq::socket_t& subscriber, const LinkWaits& waits);
void set_router_options(zmq::socket_t& router, const LinkWaits& waits);
void set_dealer_options(zmq::socket_t& dealer, const LinkWaits& waits);

// TCP repeats a lost packet after 200 ms at the earliest, and doubles that wait each time, so an outage of 150 ms can
// silence a connection for longer than a lease. This shortens both waits, as far as the kernel allows it. Connections
// inherit it from their listener.
void retransmit_early(int tcp_socket, std::chrono::milliseconds wait);

// `endpoint.host` must be an address.
void connect_tcp(zmq::socket_t& socket, const Endpoint& endpoint);

}  // namespace bellwether::node
