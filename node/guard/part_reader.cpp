#include "node/guard/part_reader.hpp"

namespace bellwether::node {
namespace {

constexpr int parts_skipped_at_once = 256;

bool take(zmq::socket_t& socket, zmq::message_t& part) {
    return socket.recv(part, zmq::recv_flags::dontwait).has_value();
}

}  // namespace

Read PartReader::read(std::span<zmq::message_t> parts, std::size_t& count) {
    count = 0;
    if (skipping_) {
        skip();
        return Read::skipped;
    }
    if (!readiness_.may_be_readable()) return Read::nothing;
    // ZeroMQ delivers whole messages, so after the first part all others are available.
    while (count < parts.size() && take(*socket_, parts[count])) {
        if (!parts[count++].more()) return Read::message;
    }
    if (count == 0) {
        readiness_.drained();
        return Read::nothing;
    }
    skipping_ = true;
    return Read::too_many;
}

void PartReader::skip() {
    zmq::message_t part;
    for (int i = 0; i < parts_skipped_at_once && skipping_; ++i) {
        skipping_ = take(*socket_, part) && part.more();
    }
}

}  // namespace bellwether::node
