#include "node/local/leader_publisher.hpp"

#include "node/guard/read_limit.hpp"

namespace bellwether::node {

LeaderPublisher::LeaderPublisher(zmq::context_t& context, Refusals& refusals, Tell tell)
    : tell_{std::move(tell)}, announcer_{context, refusals} {}

void LeaderPublisher::start() {
    thread_.poller().watch(announcer_.readiness());
    thread_.poller().watch(waiting_event().fd());
    thread_.start([this] {
        const bool has_more = announcer_.receive();
        tell_listened();
        topics_ = announcer_.prefixes();
        return SocketThread::Rest{.has_more = has_more};
    });
}

void LeaderPublisher::announce(const protocol::Announcement& announcement) {
    post([this, announcement] {
        announcer_.announce(announcement);
        tell_listened();
    });
}

void LeaderPublisher::tell_listened() {
    for (const protocol::Listened& listened : announcer_.take_listened()) tell_(listened);
}

void LeaderPublisher::hide(const protocol::HideDeadline& deadline) {
    post([this, deadline] { tell_(announcer_.hide(deadline)); });
}

}  // namespace bellwether::node
