#include "node/mesh/port_socket.hpp"

#include <array>
#include <ranges>
#include <system_error>
#include <utility>

#include "node/guard/curve.hpp"
#include "node/guard/routing_id.hpp"
#include "node/guard/send_parts.hpp"
#include "protocol/wire/codec.hpp"

namespace bellwether::node {
namespace {

constexpr auto max_encrypted_frame = static_cast<std::int64_t>(protocol::max_heartbeat_frame + encryption_overhead);
// What is read from one connection and not yet taken by the loop.
constexpr std::int64_t unaccounted_worker_bytes = std::int64_t{1} << 20U;

// A frame that ZeroMQ has not sent yet.
struct UnsentFrame {
    UnsentFrame(std::span<const std::byte> frame, Unsent of_connection)
        : bytes{std::from_range, frame}, unsent{std::move(of_connection)} {
        *unsent += bytes.size();
    }
    ~UnsentFrame() { *unsent -= bytes.size(); }
    UnsentFrame(const UnsentFrame&) = delete;
    UnsentFrame& operator=(const UnsentFrame&) = delete;

    std::vector<std::byte> bytes;
    Unsent unsent;
};

zmq::message_t counted_message(std::span<const std::byte> frame, const Unsent& unsent) {
    auto owner = std::make_unique<UnsentFrame>(frame, unsent);
    const auto release = [](void* /*data*/, void* hint) { delete static_cast<UnsentFrame*>(hint); };
    std::vector<std::byte>& bytes = owner->bytes;
    return {bytes.data(), bytes.size(), release, owner.release()};
}

// The port finds a worker that falls silent. This finds a host that vanishes before its first message.
void set_keepalive(zmq::socket_t& socket) {
    socket.set(zmq::sockopt::tcp_keepalive, 1);
    socket.set(zmq::sockopt::tcp_keepalive_idle, 60);
    socket.set(zmq::sockopt::tcp_keepalive_intvl, 10);
    socket.set(zmq::sockopt::tcp_keepalive_cnt, 3);
}

}  // namespace

PortSocket::PortSocket(const KeyPair& own, const LinkWaits& waits, Refusals& refusals)
    : retransmit_{waits.retransmit},
      zap_handler_{context_, keys_, refusals, workers_domain},
      socket_{context_, zmq::socket_type::router},
      reader_{socket_},
      limiter_{context_, refusals, Strangers::hosts,
               [this](const Proof& proof) { return keys_.holder_of(proof.key) == protocol::worker_id; }} {
    context_.set(zmq::ctxopt::blocky, false);
    set_router_options(socket_, waits);
    socket_.set(zmq::sockopt::maxmsgsize, max_encrypted_frame);
    set_keepalive(socket_);
    show_key(own);
    limiter_.guard(socket_, {{unaccounted_worker_bytes}, 0}, "workers");
    limiter_.start();
}

void PortSocket::listen(const Endpoint& endpoint) {
    if (endpoint == port_.endpoint()) return;
    TcpPort port{endpoint, "workers", retransmit_};
    port.serve(socket_);
    close();
    port_ = std::move(port);
}

void PortSocket::close() {
    port_.leave(socket_);
    port_ = {};
    reader_.touch();
}

void PortSocket::show_key(const KeyPair& own) {
    if (std::exchange(own_key_, own.public_key) == own.public_key) return;
    listen_encrypted(socket_, own, workers_domain);
    try {
        port_.serve_anew(socket_);
    } catch (const std::system_error&) {
        close();  // The port would be open and deaf. Now listen() opens it again, or says why it cannot.
    }
    reader_.touch();
}

void PortSocket::admit(const std::vector<std::string>& public_keys) {
    keys_.take(public_keys, protocol::worker_id);
    limiter_.shut_revoked();
}

bool PortSocket::send(std::uint32_t routing_id, std::span<const std::byte> frame, const Unsent& unsent) {
    if (*unsent > max_unsent_bytes) return false;
    const RoutingId id = unpack_routing_id(routing_id);
    std::array parts{zmq::message_t{id.data(), id.size()}, counted_message(frame, unsent)};
    reader_.touch();
    return send_parts(socket_, parts) == Sent::whole;
}

}  // namespace bellwether::node
