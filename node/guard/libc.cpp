// Replaces three functions of the C library for the whole daemon, as libzmq 4.3.4 offers no other way to prevent these
// faults:
//
// - accept4(): libzmq aborts when it accepts a local connection and no descriptor is left (its issue 1306).
// - recv(): libzmq aborts when a peer claims a routing id that libzmq gives to the next one (zmtp_greeting.hpp), and
//   keeps a message of any number of parts, and any number of subscriptions, in memory.
// - close(): tells the other two that a descriptor is free.
#include <sys/syscall.h>
#include <unistd.h>

#include "node/guard/descriptor_limit.hpp"
#include "node/guard/read_limit.hpp"

extern "C" int accept4(int fd, sockaddr* addr, socklen_t* addr_len, int flags) noexcept(false) {
    return bellwether::node::accept_limited(fd, addr, addr_len, flags);
}

extern "C" ssize_t recv(int fd, void* buf, std::size_t n, int flags) {
    return bellwether::node::receive_watched(fd, buf, n, flags);
}

extern "C" int close(int fd) {
    bellwether::node::forget_reads(fd);
    return static_cast<int>(::syscall(SYS_close, fd));
}
