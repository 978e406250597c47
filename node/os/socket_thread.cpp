#include "node/os/socket_thread.hpp"

#include <utility>

#include "node/os/thread.hpp"

namespace bellwether::node {

SocketThread::SocketThread(const char* name) : name_{name} {
    poller_.watch(jobs_.fd());
    poller_.watch(alarm_.fd());
}

void SocketThread::stop() {
    if (!thread_.joinable()) return;
    post([this] { ends_ = true; });
    thread_.join();
}

void SocketThread::start(Turn turn) {
    turn_ = std::move(turn);
    thread_ = start_thread(name_, [this] { run(); });
}

void SocketThread::do_posted_jobs() {
    for (const Job& job : jobs_.take()) job();
}

void SocketThread::run() {
    for (Rest rest{.has_more = true}; !ends_;) {
        alarm_.set(rest.until);
        poller_.wait(rest.has_more);
        alarm_.silence();
        do_posted_jobs();
        rest = turn_();
    }
}

}  // namespace bellwether::node
