// Identifies the connection that a message came by. Its descriptor alone does not, because descriptors are used again.
#pragma once

#include <string>

#include <zmq.hpp>

namespace bellwether::node {

// The descriptor of the message's connection.
[[nodiscard]] int source_of(const zmq::message_t& message);

// For the log. Must not be asked of the first part: libzmq forgets its address when the socket was polled.
[[nodiscard]] std::string address_of_sender(const zmq::message_t& payload);

// The addresses of both ends, as bytes; empty if the connection has ended.
[[nodiscard]] std::string ends_of(int fd);

}  // namespace bellwether::node
