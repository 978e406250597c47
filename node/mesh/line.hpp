// The ZeroMQ socket of one attempt to connect. All that its monitor reports is of this attempt.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include <zmq.hpp>

#include "node/config/secret.hpp"
#include "node/guard/monitor.hpp"
#include "node/guard/part_reader.hpp"
#include "node/mesh/attempts.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/os/poller.hpp"

namespace bellwether::node {

// What a connection is for.
struct Purpose {
    zmq::socket_type type{};
    void (*set_options)(zmq::socket_t&, const LinkWaits&){};
    // The bytes that the peer may send before they are read; 0 means no limit. The queue of ZeroMQ has none.
    std::int64_t max_unread{};
    std::string_view label{};  // Follows the endpoint in messages.
    bool logs_failures = true;  // Otherwise they are only counted.
};

class Line {
public:
    // `own` is needed for an encrypted way. Throws zmq::error_t, as when no descriptor is left.
    Line(zmq::context_t& context, const Purpose& purpose, const LinkWaits& waits, const KeyPair& own,
         const Attempt& attempt);

    void watch_with(Poller& poller);
    void leave(Poller& poller);  // Call this before it ends.

    [[nodiscard]] std::uint64_t number() const { return attempt_.number; }
    // What has happened since the last call.
    [[nodiscard]] std::vector<Report> take_reports();

    [[nodiscard]] bool has_message() { return reader_.readiness().may_be_readable() && reader_.readiness().has_more(); }
    // Reads a message of one part. Messages that have arrived stay readable after the connection breaks.
    [[nodiscard]] Read read(zmq::message_t& frame);
    // Returns false if there is no connection or its queue is full.
    [[nodiscard]] bool send(std::span<const std::byte> frame);
    void subscribe_again();

    // The peer has sent more than `max_unread`, and nothing more is read.
    [[nodiscard]] bool is_overrun() const;

    void set_retransmit(std::chrono::milliseconds wait);
    // What was sent and has not arrived when it ends: is dropped even by the kernel, or gets so long to leave.
    void drop_unsent_at_end() const;
    void linger_at_end(std::chrono::milliseconds time);

private:
    void read_monitor(std::vector<Report>& reports);

    const Attempt attempt_;
    const std::int64_t max_unread_;
    std::chrono::milliseconds retransmit_;
    zmq::socket_t socket_;
    Monitor monitor_;
    PartReader reader_;
    int fd_ = -1;  // Of the TCP connection, until its end is reported.
};

}  // namespace bellwether::node
