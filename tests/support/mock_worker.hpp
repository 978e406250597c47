// One connection of a worker to a voter's port for workers, which sends what a test tells it to.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <zmq.hpp>

#include "node/guard/monitor.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/support/mesh_keys.hpp"
#include "tests/support/mesh_messages.hpp"

namespace bellwether::tests {

// Of a worker that stands in no election.
inline protocol::WorkerHeartbeat worker_heartbeat_of(std::uint64_t life, std::uint64_t sent = 1) {
    protocol::WorkerHeartbeat beat{
        .heartbeat = heartbeat_of(protocol::worker_id, sent), .name = "w" + std::to_string(life), .started = {1}};
    beat.heartbeat.incarnation = {life};
    return beat;
}

class MockWorker {
public:
    // It does not connect again when its connection ends.
    MockWorker(zmq::context_t& context, const std::string& endpoint, const Keys& own, const std::string& voters_key)
        : socket_{context, zmq::socket_type::dealer}, monitor_{context, socket_, ZMQ_EVENT_DISCONNECTED} {
        socket_.set(zmq::sockopt::linger, 0);
        socket_.set(zmq::sockopt::sndhwm, 0);
        socket_.set(zmq::sockopt::rcvhwm, 16);
        socket_.set(zmq::sockopt::reconnect_ivl, -1);
        socket_.set(zmq::sockopt::handshake_ivl, 0);  // No limit.
        speak_as(socket_, own, voters_key);
        socket_.connect(endpoint);
    }

    void send_frame(std::span<const std::byte> frame, zmq::send_flags flags = zmq::send_flags::none) {
        (void)socket_.send(zmq::buffer(frame.data(), frame.size()), flags | zmq::send_flags::dontwait);
    }
    void send(const protocol::Message& message, const std::string& cluster = "test") {
        std::vector<std::byte> frame;
        protocol::Codec{cluster}.encode(message, frame);
        send_frame(frame);
    }

    // Nothing if none has come.
    [[nodiscard]] std::optional<std::vector<std::byte>> next_frame() {
        zmq::message_t frame;
        if (!socket_.recv(frame, zmq::recv_flags::dontwait)) return std::nullopt;
        return std::vector(frame.data<std::byte>(), frame.data<std::byte>() + frame.size());
    }
    [[nodiscard]] std::optional<protocol::Message> next(const std::string& cluster = "test") {
        const auto frame = next_frame();
        protocol::Message message;
        if (!frame || protocol::Codec{cluster}.decode(*frame, message) != protocol::DecodeError::none) return {};
        return message;
    }

    [[nodiscard]] bool is_cut() { return is_cut_ = is_cut_ || monitor_.next().has_value(); }

private:
    zmq::socket_t socket_;
    node::Monitor monitor_;
    bool is_cut_ = false;
};

}  // namespace bellwether::tests
