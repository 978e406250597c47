// An eventfd, with which one thread wakes another one that polls.
#pragma once

#include <cerrno>
#include <system_error>

#include <sys/eventfd.h>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

class EventFd {
public:
    EventFd() : descriptor_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)} {
        if (!descriptor_) throw std::system_error{errno, std::generic_category(), "eventfd"};
    }

    // Readable from the first signal() until clear().
    [[nodiscard]] int fd() const { return descriptor_.get(); }

    // From any thread. Either call may fail without harm: then the descriptor is in that state already.
    void signal() const { (void)::eventfd_write(fd(), 1); }
    void clear() const {
        eventfd_t signals = 0;
        (void)::eventfd_read(fd(), &signals);
    }

private:
    Descriptor descriptor_;
};

}  // namespace bellwether::node
