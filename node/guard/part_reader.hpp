// Reads messages with a limited number of parts from a socket whose peers may send any number.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include <zmq.hpp>

#include "node/os/socket_readiness.hpp"

namespace bellwether::node {

enum class Read : std::uint8_t {
    nothing,   // Nothing to read now.
    message,   // A whole message is in `parts`.
    too_many,  // The message has too many parts. `parts` has the first ones, the rest will be skipped.
    skipped,  // Some parts of such a message were skipped; there may be more.
};

class PartReader {
public:
    explicit PartReader(zmq::socket_t& socket) : socket_{&socket}, readiness_{socket} {}

    // Reads a message of at most parts.size() parts and sets `count`. A longer message is skipped over several calls,
    // so that no call takes long.
    [[nodiscard]] Read read(std::span<zmq::message_t> parts, std::size_t& count);

    // Call this after sending on the same socket.
    void touch() { readiness_.touch(); }

    [[nodiscard]] SocketReadiness& readiness() { return readiness_; }

private:
    void skip();

    zmq::socket_t* socket_;
    SocketReadiness readiness_;
    bool skipping_ = false;
};

}  // namespace bellwether::node
