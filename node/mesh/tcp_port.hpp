// A TCP port that stays open while ZeroMQ replaces its listener. No other process can take the port in between, and the
// kernel queues new connections.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include <zmq.hpp>

#include "node/config/values.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::node {

// Waits up to `patience` until the endpoint can be used: after a boot the address may come late, and another process
// may use the port for a moment. Returns early on a stop signal.
void await_port(const Endpoint& endpoint, const std::string& what, std::chrono::milliseconds patience);

// Why the next daemon could not listen there; empty if it could. A port of this process will be free by then.
[[nodiscard]] std::string why_not_listen(const Endpoint& endpoint, const std::string& what);

class TcpPort {
public:
    TcpPort() = default;  // No port: the functions below do nothing.
    // `endpoint.host` must be an address, and `what` names the purpose, such as "heartbeats". Throws std::runtime_error
    // with a sentence that names the endpoint.
    TcpPort(Endpoint endpoint, const std::string& what, std::chrono::milliseconds retransmit = usual_retransmit);

    // Gives new connections to this socket, with its present options. Throws std::system_error if no descriptor is
    // left, or zmq::error_t.
    void serve(zmq::socket_t& listener);
    // Closes its connections of the socket and listens again with its present options. Takes less than a millisecond.
    void serve_anew(zmq::socket_t& listener);
    // Closes its connections of the socket, and gives it no more.
    void leave(zmq::socket_t& listener);

    [[nodiscard]] const Endpoint& endpoint() const { return endpoint_; }

private:
    Endpoint endpoint_;
    std::string served_;  // The endpoint as the socket names it; empty if none serves it.
    Descriptor port_;
};

// Where one socket listens: at the endpoint of the start, and while the file names another one, there, too. They throw
// as TcpPort does.
class TcpPorts {
public:
    TcpPorts(zmq::socket_t& socket, std::string what, std::chrono::milliseconds retransmit = usual_retransmit)
        : socket_{socket}, what_{std::move(what)}, retransmit_{retransmit} {}

    // Takes the port of the start; connections come in from serve() on.
    void open(const Endpoint& endpoint) { first_ = TcpPort{endpoint, what_, retransmit_}; }
    void serve() { first_.serve(socket_); }
    // In place of the endpoint of the last call.
    void listen_also(const Endpoint& endpoint);
    void serve_anew();

private:
    zmq::socket_t& socket_;
    std::string what_;
    std::chrono::milliseconds retransmit_;
    TcpPort first_;
    TcpPort second_;
};

}  // namespace bellwether::node
