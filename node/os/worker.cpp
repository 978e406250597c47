#include "node/os/worker.hpp"

#include <utility>

#include "node/os/thread.hpp"

namespace bellwether::node {

Worker::Worker(const char* name) : name_{name} {
    poller_.watch(jobs_.fd());
    poller_.watch(alarm_.fd());
}

void Worker::stop() {
    if (!thread_.joinable()) return;
    post([this] { ends_ = true; });
    thread_.join();
}

void Worker::start(Turn turn) {
    turn_ = std::move(turn);
    thread_ = start_thread(name_, [this] { run(); });
}

void Worker::do_posted_jobs() {
    for (const Job& job : jobs_.take()) job();
}

void Worker::run() {
    for (Rest rest{.has_more = true}; !ends_;) {
        alarm_.set(rest.until);
        poller_.wait(rest.has_more);
        alarm_.silence();
        do_posted_jobs();
        rest = turn_();
    }
}

}  // namespace bellwether::node
