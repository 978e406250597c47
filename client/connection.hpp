// One connection to a daemon's control.sock. It ends with the daemon process and does not reconnect.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>

#include <zmq.hpp>

#include "protocol/local/local_codec.hpp"

namespace bellwether::client {

// Belongs to one thread. Messages that were sent before its destruction are still delivered for a moment.
class Connection {
public:
    // Throws zmq::error_t if the path is too long for a socket. If no daemon listens, no message ever arrives, so call
    // why_not_reachable() first.
    Connection(zmq::context_t& context, const std::filesystem::path& run_dir);

    // Drops the message if the daemon has ended or does not read. Throws zmq::error_t if memory has run out.
    void send(const protocol::Frame& frame);

    // The next frame; nothing if none has arrived.
    [[nodiscard]] std::optional<protocol::Frame> receive();

    // Returns when a message may have arrived, when `span` is over, or when a signal interrupts the wait.
    void wait(std::chrono::milliseconds span);

    // Once this returns false, fd() becomes readable for the next message.
    [[nodiscard]] bool has_message() const;

    // True if the daemon has ended, or if a frame was lost in either direction. The two sides may disagree from then
    // on, so make a new connection.
    [[nodiscard]] bool is_lost() const;

    // has_message() or is_lost(), in one look.
    [[nodiscard]] bool has_news() const;

    // Readable when one of the answers above may have changed. Edge-triggered.
    [[nodiscard]] int fd() const { return socket_.get(zmq::sockopt::fd); }

private:
    zmq::socket_t socket_;
    bool has_lost_frame_ = false;
};

}  // namespace bellwether::client
