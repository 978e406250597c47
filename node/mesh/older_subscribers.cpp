#include "node/mesh/older_subscribers.hpp"

#include <utility>

#include "node/guard/connection_ends.hpp"

namespace bellwether::node {
namespace {

constexpr const char* reads_short_property = "X-Short-Heartbeats";

}  // namespace

// ZMQ_METADATA is a draft that Debian's libzmq has built in. Where it fails, this node passes for an older one.
void offer_to_read_short_heartbeats(zmq::socket_t& subscriber) {
    constexpr int zmq_metadata = 95;
    const std::string offer = std::string{reads_short_property} + ":1";
    (void)zmq_setsockopt(subscriber.handle(), zmq_metadata, offer.data(), offer.size());
}

void OlderSubscribers::note(const zmq::message_t& subscription) {
    if (zmq_msg_gets(subscription.handle(), reads_short_property) != nullptr) return;
    const int fd = source_of(subscription);
    if (std::string ends = ends_of(fd); !ends.empty()) ends_[fd] = std::move(ends);
}

bool OlderSubscribers::is_any_connected() {
    while (!ends_.empty()) {
        const auto& [fd, ends] = *ends_.begin();
        if (ends_of(fd) == ends) return true;
        ends_.erase(ends_.begin());
    }
    return false;
}

}  // namespace bellwether::node
