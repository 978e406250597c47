#include "client/connection.hpp"

#include <cerrno>
#include <utility>

#include "client/uninterrupted.hpp"
#include "protocol/base/run_directory.hpp"

namespace bellwether::client {

namespace {

// Lets a last message reach the daemon without a noticeable delay at the end of the process.
constexpr std::chrono::milliseconds linger{200};

int events_of(const zmq::socket_t& socket) {
    return uninterrupted([&] { return socket.get(zmq::sockopt::events); });
}

}  // namespace

Connection::Connection(zmq::context_t& context, const std::filesystem::path& run_dir)
    : socket_{context, zmq::socket_type::dealer} {
    socket_.set(zmq::sockopt::linger, static_cast<int>(linger.count()));
    // Without reconnecting, a lost connection leaves a socket that cannot send, and is_lost() detects that.
    socket_.set(zmq::sockopt::reconnect_ivl, -1);
    uninterrupted([&] { socket_.connect("ipc://" + (run_dir / protocol::control_socket).string()); });
}

void Connection::send(const protocol::Frame& frame) {
    const bool had_lost_frame = std::exchange(has_lost_frame_, true);  // It stays so after an exception.
    if (uninterrupted([&] { return socket_.send(zmq::buffer(frame), zmq::send_flags::dontwait); }))
        has_lost_frame_ = had_lost_frame;
}

std::optional<protocol::Frame> Connection::receive() {
    zmq::message_t part;
    if (!receive_part(socket_, part)) return std::nullopt;
    const bool had_lost_frame = std::exchange(has_lost_frame_, true);  // It stays so after an exception.
    const auto* bytes = static_cast<const std::byte*>(part.data());
    protocol::Frame frame{bytes, bytes + part.size()};
    has_lost_frame_ = had_lost_frame;
    return frame;
}

void Connection::wait(std::chrono::milliseconds span) {
    zmq::pollitem_t item{socket_.handle(), 0, ZMQ_POLLIN, 0};
    try {
        zmq::poll(&item, 1, span);
    } catch (const zmq::error_t& error) {
        if (error.num() != EINTR) throw;
    }
}

bool Connection::has_message() const { return (events_of(socket_) & ZMQ_POLLIN) != 0; }
bool Connection::is_lost() const { return has_lost_frame_ || (events_of(socket_) & ZMQ_POLLOUT) == 0; }
bool Connection::has_news() const { return has_lost_frame_ || events_of(socket_) != ZMQ_POLLOUT; }

}  // namespace bellwether::client
