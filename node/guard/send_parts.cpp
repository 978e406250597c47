#include "node/guard/send_parts.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <string>

#include "node/os/thread.hpp"

namespace bellwether::node {
namespace {

// Returns the error, or 0.
int send_one_part(zmq::socket_t& socket, zmq::message_t& part, bool is_last) {
    while (zmq_msg_send(part.handle(), socket.handle(), ZMQ_DONTWAIT | (is_last ? 0 : ZMQ_SNDMORE)) < 0) {
        if (zmq_errno() != EINTR) return zmq_errno();
    }
    return 0;
}

// No exception, because a caller might catch that and use the socket again.
[[noreturn]] void exit_in_mid_message(int error) noexcept {
    failure_log.load()(std::string{"a message could be sent only in part, so the daemon exits: "} + zmq_strerror(error),
                       true);
    std::_Exit(EXIT_FAILURE);
}

}  // namespace

Sent send_parts(zmq::socket_t& socket, std::span<zmq::message_t> parts) {
    for (std::size_t i = 0; i < parts.size(); ++i) {
        const int error = send_one_part(socket, parts[i], i + 1 == parts.size());
        if (error == 0) continue;
        if (i > 0) exit_in_mid_message(error);
        return error == EHOSTUNREACH ? Sent::no_connection : Sent::dropped;
    }
    return Sent::whole;
}

Sent send_copies(zmq::socket_t& socket, std::initializer_list<zmq::const_buffer> parts) {
    std::array<zmq::message_t, 3> copies;
    std::size_t count = 0;
    try {
        for (const zmq::const_buffer& part : parts) copies.at(count++) = zmq::message_t{part.data(), part.size()};
    } catch (const zmq::error_t&) {
        return Sent::dropped;
    }
    return send_parts(socket, std::span{copies}.first(count));
}

}  // namespace bellwether::node
