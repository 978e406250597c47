#include "node/state/store.hpp"

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <chrono>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "node/os/clock.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {

using protocol::Durable;

Store::Store(StateFile file) : file_(std::move(file)) {
    thread_ = start_thread("state", [this] { run(); });
}

Store::~Store() {
    {
        const std::lock_guard lock(mutex_);
        ending_ = true;
    }
    wake_.notify_one();
    thread_.join();
}

void Store::begin_write(std::uint64_t write, Durable record) {
    {
        const std::lock_guard lock(mutex_);
        assert(!waiting_ || waiting_->number < write);
        superseded_ += waiting_ ? 1U : 0U;
        waiting_ = Write{write, std::move(record)};
    }
    wake_.notify_one();
}

std::optional<std::uint64_t> Store::take_stored() {
    const std::lock_guard lock(mutex_);
    if (stored_ || failure_) event_.clear();  // The thread signals under the lock, so no signal comes after this.
    if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
    return std::exchange(stored_, std::nullopt);
}

protocol::Duration Store::last_write() const {
    const std::lock_guard lock(mutex_);
    return last_write_;
}

std::vector<protocol::Counter> Store::counters() const {
    const std::lock_guard lock(mutex_);
    return {{"store_writes", writes_},
            {"store_superseded", superseded_},
            {"store_writing_us", writing_us_},
            {"store_longest_write_us", longest_us_},
            {"store_usual_write_us", usual_us_}};
}

void Store::run() {
    try {
        while (const auto write = await_write()) perform(*write);
        file_.close();
    } catch (const std::runtime_error&) {  // A fault of the host, after which the loop can still hand over.
        const std::lock_guard lock(mutex_);
        failure_ = std::current_exception();
        event_.signal();
    }
}

// Waits for the next write. Returns nothing when the Store ends.
std::optional<Store::Write> Store::await_write() {
    std::unique_lock lock(mutex_);
    wake_.wait(lock, [this] { return waiting_ || ending_; });
    return std::exchange(waiting_, std::nullopt);
}

void Store::perform(const Write& write) {
    const protocol::Time begin = clock_now();
    file_.write(write.record);
    const auto took = std::chrono::duration_cast<std::chrono::microseconds>(clock_now() - begin);
    const std::lock_guard lock(mutex_);
    stored_ = write.number;
    ++writes_;
    last_write_ = took;
    const auto us = static_cast<std::uint64_t>(took.count());
    writing_us_ += us;
    longest_us_ = std::max(longest_us_, us);
    usual_us_ = writes_ == 1 ? us : (3 * usual_us_ + us) / 4;
    event_.signal();
}

}  // namespace bellwether::node
