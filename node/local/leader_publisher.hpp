// The thread of leader.sock. A flood of subscriptions costs other subscribers time, and nothing else.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>

#include <zmq.hpp>

#include "node/guard/connection_limiter.hpp"
#include "node/guard/refusals.hpp"
#include "node/local/announcer.hpp"
#include "node/os/socket_thread.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::node {

class LeaderPublisher {
public:
    using Tell = std::function<void(const protocol::Event&)>;  // Called on the thread of the publisher.

    LeaderPublisher(zmq::context_t& context, Refusals& refusals, Tell tell);

    // Call these once, in this order. The limiter must end after stop(), and before this object does.
    void guard_with(ConnectionLimiter& limiter) { announcer_.guard_with(limiter); }
    void start();
    void stop() { thread_.stop(); }

    // Throws zmq::error_t. After start() only in a job.
    void bind(const std::string& endpoint) { announcer_.bind(endpoint); }

    // From any thread. Nothing here waits for its thread.
    void post(SocketThread::Job job) { thread_.post(std::move(job)); }
    void announce(const protocol::Announcement& announcement);
    void hide(const protocol::HideDeadline& deadline);
    [[nodiscard]] std::size_t topics() const { return topics_; }  // To which there are subscriptions.

private:
    void tell_listened();

    Tell tell_;
    Announcer announcer_;
    std::atomic<std::size_t> topics_{0};
    SocketThread thread_{"leader.sock"};  // Last, because it uses the other members.
};

}  // namespace bellwether::node
