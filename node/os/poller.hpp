// Waits for all descriptors of the loop with one epoll set. Passing some thirty descriptors to the kernel at each
// wake-up would take a third of the processor time of a node.
#pragma once

#include <vector>

#include <sys/epoll.h>

#include "node/os/descriptor.hpp"
#include "node/os/socket_readiness.hpp"

namespace bellwether::node {

class Poller {
public:
    Poller();  // Throws std::system_error.

    // Descriptors and sockets must stay valid and in place as long as the Poller is used, or until forget().
    // Only wakes the loop. The owner of the descriptor must check whether there is something to read.
    void watch(int fd);
    void watch(SocketReadiness& readiness);
    void forget(int fd);
    void forget(SocketReadiness& readiness);

    // Waits until a descriptor is readable or a socket has something to read. With `at_once` it only looks and does
    // not wait.
    void wait(bool at_once);

private:
    void watch(int fd, SocketReadiness* readiness);

    Descriptor epoll_;
    std::vector<SocketReadiness*> sockets_;
    std::vector<epoll_event> ready_;  // One entry for each descriptor.
};

}  // namespace bellwether::node
