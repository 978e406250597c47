// A thread that owns sockets: it does what other threads post to it, and looks after its sockets in between.
#pragma once

#include <functional>
#include <thread>

#include "node/os/clock.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/poller.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

class SocketThread {
public:
    using Job = std::function<void()>;

    // How long the thread may sleep if nothing wakes it.
    struct Rest {
        bool has_more = false;  // Not at all: there is more to read.
        protocol::Time until = protocol::never;
    };
    // Runs after each wake-up, when the posted jobs are done.
    using Turn = std::function<Rest()>;

    // An exception in a job or a turn ends the process, with this name in the log.
    explicit SocketThread(const char* name);
    ~SocketThread() { stop(); }
    SocketThread(const SocketThread&) = delete;
    SocketThread& operator=(const SocketThread&) = delete;

    // Add all descriptors before start().
    [[nodiscard]] Poller& poller() { return poller_; }
    void start(Turn turn);
    // Does the jobs that were posted before, then ends the thread.
    void stop();

    // From any thread. Jobs are done in this order.
    void post(Job job) { jobs_.post(std::move(job)); }
    // Only from within a turn.
    void do_posted_jobs();

private:
    void run();

    const char* name_;
    Mailbox<Job> jobs_;
    Alarm alarm_;
    Poller poller_;
    Turn turn_;
    bool ends_ = false;
    std::thread thread_;
};

}  // namespace bellwether::node
