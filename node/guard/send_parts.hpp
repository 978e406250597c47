// Sends a message of several parts, whole or not at all.
//
// A socket that stops in the middle of a message takes the next part for the rest of that message, whoever it is for.
// So one client could get the grant of another. libzmq cannot take a part back.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <span>

#include <zmq.hpp>

namespace bellwether::node {

enum class Sent : std::uint8_t {
    whole,
    dropped,  // The queue is full, or memory has run out.
    no_connection,  // A ROUTER with ROUTER_MANDATORY has none with this routing id.
};

// Never waits. Ends the daemon if the socket takes the first part, and refuses a later one.
[[nodiscard]] Sent send_parts(zmq::socket_t& socket, std::span<zmq::message_t> parts);

// The same for up to three parts, all of which are copied before the first is sent.
[[nodiscard]] Sent send_copies(zmq::socket_t& socket, std::initializer_list<zmq::const_buffer> parts);

}  // namespace bellwether::node
