// Hands values from any thread to one that waits for a descriptor.
#pragma once

#include <cerrno>
#include <cstddef>
#include <mutex>
#include <system_error>
#include <utility>
#include <vector>

#include <sys/eventfd.h>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

template <class Value>
class Mailbox {
public:
    Mailbox() : event_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)} {
        if (!event_) throw std::system_error{errno, std::generic_category(), "eventfd"};
    }

    void post(Value value) {
        const std::lock_guard lock{mutex_};
        values_.push_back(std::move(value));
        if (values_.size() == 1) (void)::eventfd_write(event_.get(), 1);
    }

    // Readable while there are values.
    [[nodiscard]] int fd() const { return event_.get(); }

    // All values, in the order in which they were posted.
    [[nodiscard]] std::vector<Value> take() {
        const std::lock_guard lock{mutex_};
        eventfd_t posted = 0;
        if (!values_.empty()) (void)::eventfd_read(event_.get(), &posted);
        return std::exchange(values_, {});
    }

    [[nodiscard]] std::size_t size() const {
        const std::lock_guard lock{mutex_};
        return values_.size();
    }

private:
    Descriptor event_;
    mutable std::mutex mutex_;
    std::vector<Value> values_;
};

}  // namespace bellwether::node
