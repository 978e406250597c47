// libzmq fails with EINTR whenever a signal handler runs during a call, also during one that does not wait.
#pragma once

#include <cerrno>

#include <zmq.hpp>

namespace bellwether::client {

// Repeats the call until no signal interrupts it. Not for a wait that a signal should end.
auto uninterrupted(auto call) {
    for (;;) {
        try {
            return call();
        } catch (const zmq::error_t& error) {
            if (error.num() != EINTR) throw;
        }
    }
}

// The next part of a message, if one has arrived. ZeroMQ delivers all parts of a message together.
inline bool receive_part(zmq::socket_t& socket, zmq::message_t& part) {
    return uninterrupted([&] { return socket.recv(part, zmq::recv_flags::dontwait).has_value(); });
}

}  // namespace bellwether::client
