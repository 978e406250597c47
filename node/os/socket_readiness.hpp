// Tells whether a ZeroMQ socket may have something to read, without asking the socket itself. A node has some twenty
// sockets, and asking each of them at each wake-up would cost more than all its other work.
#pragma once

#include <zmq.hpp>

namespace bellwether::node {

class SocketReadiness {
public:
    explicit SocketReadiness(zmq::socket_t& socket) : socket_{&socket}, fd_{socket.get(zmq::sockopt::fd)} {}
    SocketReadiness(const SocketReadiness&) = delete;
    SocketReadiness& operator=(const SocketReadiness&) = delete;

    // Call this after each send. Sending makes the socket process incoming events too, after which its descriptor no
    // longer reports them.
    void touch() { touched_ = true; }

    // Whether the socket may have something to read. Stays true until drained() is called.
    [[nodiscard]] bool may_be_readable();

    // Call this when a read found nothing: from then on the descriptor reports the next message.
    void drained() { touched_ = false; }

    // Call this before waiting for the descriptor: whether the socket has something to read that the descriptor does
    // not report.
    [[nodiscard]] bool has_more();

    // From now on a Poller calls touch() when the descriptor is readable. Without a Poller, may_be_readable() polls the
    // descriptor.
    void leave_to_poller() { looks_itself_ = false; }

    [[nodiscard]] int fd() const { return fd_; }

private:
    zmq::socket_t* socket_;
    int fd_;
    bool touched_ = true;
    bool looks_itself_ = true;
};

}  // namespace bellwether::node
