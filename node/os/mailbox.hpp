// Hands values from any thread to one that waits for a descriptor.
#pragma once

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

#include "node/os/event_fd.hpp"

namespace bellwether::node {

template <class Value>
class Mailbox {
public:
    void post(Value value) {
        const std::lock_guard lock{mutex_};
        values_.push_back(std::move(value));
        if (values_.size() == 1) event_.signal();
    }

    // Readable while there are values.
    [[nodiscard]] int fd() const { return event_.fd(); }

    // All values, in the order in which they were posted.
    [[nodiscard]] std::vector<Value> take() {
        const std::lock_guard lock{mutex_};
        if (!values_.empty()) event_.clear();
        return std::exchange(values_, {});
    }

    [[nodiscard]] std::size_t size() const {
        const std::lock_guard lock{mutex_};
        return values_.size();
    }

private:
    EventFd event_;
    mutable std::mutex mutex_;
    std::vector<Value> values_;
};

}  // namespace bellwether::node
