// Identifies the connection that a message came by. Its descriptor alone does not, because descriptors are used again.
#pragma once

#include <string>

#include <sys/types.h>
#include <zmq.hpp>

namespace bellwether::node {

// The descriptor of the message's connection.
[[nodiscard]] int source_of(const zmq::message_t& message);

// For the log. Must not be asked of the first part: libzmq forgets its address when the socket was polled.
[[nodiscard]] std::string address_of_sender(const zmq::message_t& payload);

// Tells a socket from all that have its descriptor before or after it; 0 if the descriptor is closed.
[[nodiscard]] ino_t inode_of(int fd);

// The socket at our end and the address of the other one, as bytes; empty if the connection has ended.
[[nodiscard]] std::string ends_of(int fd);

}  // namespace bellwether::node
