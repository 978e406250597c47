#include "node/guard/descriptor_limit.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <filesystem>
#include <optional>

#include <fcntl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/guard/read_limit.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::node {

namespace {

// Enough for a thousand nodes and thousands of local processes, with a table of moderate size.
constexpr rlim_t wanted_limit = max_descriptors;
constexpr std::size_t kept_descriptors = 64;
// Connections get numbers from a range of this size in turn. Each number that was ever used costs some memory.
constexpr std::size_t longest_circle = 16'384;
// Short, because the same thread serves the open connections.
constexpr int pause_after_failed_accept_ms = 1;

std::atomic<std::size_t> known_limit{0};  // 0 means unknown: every connection is accepted.

bool is_local(int listener) {
    int domain = 0;
    socklen_t size = sizeof(domain);
    return ::getsockopt(listener, SOL_SOCKET, SO_DOMAIN, &domain, &size) == 0 && domain == AF_UNIX;
}

// Makes the kernel's table of descriptors large enough at once. Otherwise the kernel doubles it when it is full, which
// blocks a thread for up to ten milliseconds. The table never shrinks.
void grow_table(rlim_t descriptors) {
    const EventFd any;
    const Descriptor last{::fcntl(any.fd(), F_DUPFD_CLOEXEC, static_cast<int>(descriptors) - 1)};
}

// Gives the connection the next free number of the range, which leaves the lowest numbers to our own files. Keeps the
// number if none is free.
int renumber(int accepted) {
    static std::atomic<int> next{0};
    const auto begin = static_cast<int>(known_limit / 4);
    const auto end = static_cast<int>(
        std::min(known_limit - std::min(known_limit.load(), kept_descriptors), known_limit / 4 + longest_circle));
    for (const int from : {std::max(begin, next.load()), begin}) {
        Descriptor found{::fcntl(accepted, F_DUPFD_CLOEXEC, from)};
        if (!found || found.get() >= end) continue;
        next = found.get() + 1;
        ::close(accepted);
        return found.release();
    }
    return accepted;
}

// At most errors of accept4() libzmq aborts or spins, and at a lack of descriptors or memory libmicrohttpd accepts
// nothing more until one of its connections ends. Both try again after ECONNABORTED. The connection still waits and
// wakes them at once, and no event tells of a free descriptor, so this pauses.
int fail_for_now() {
    const bool is_usual = errno == EAGAIN || errno == EINTR || errno == ECONNABORTED;
    const bool is_no_listener = errno == EBADF || errno == EINVAL || errno == ENOTSOCK;
    if (is_usual || is_no_listener) return -1;
    (void)::poll(nullptr, 0, pause_after_failed_accept_ms);
    errno = ECONNABORTED;
    return -1;
}

// Nothing if no descriptor is left to count them with.
std::optional<std::size_t> count_own_descriptors() {
    constexpr const char* folder = "/proc/self/fd";
    // Since Linux 6.2 the size is the count. A listing visits each number up to the highest, and ours are high.
    struct stat about{};
    if (::stat(folder, &about) == 0 && about.st_size > 0) return static_cast<std::size_t>(about.st_size);
    std::error_code error;
    std::size_t open = 0;
    for (std::filesystem::directory_iterator each{folder, error}; each != end(each); each.increment(error)) ++open;
    if (error == std::errc::too_many_files_open) return std::nullopt;
    return open;
}

}  // namespace

void limit_descriptors() {
    rlimit allowed{};
    if (::getrlimit(RLIMIT_NOFILE, &allowed) != 0) return;
    allowed.rlim_cur = std::max(allowed.rlim_cur, std::min(allowed.rlim_max, wanted_limit));
    if (::setrlimit(RLIMIT_NOFILE, &allowed) != 0) return;
    known_limit = std::min(allowed.rlim_cur, wanted_limit);
    grow_table(known_limit);
}

bool leaves_room(std::size_t open, bool local, std::size_t all) {
    return open < (local ? all / 2 : all - std::min(all, kept_descriptors));
}

std::size_t descriptors_for_workers() { return (known_limit == 0 ? wanted_limit : known_limit.load()) / 3; }

// The limit may have been lowered since the start.
std::string lack_of_descriptors() {
    rlimit allowed{};
    if (::getrlimit(RLIMIT_NOFILE, &allowed) != 0) return "";
    const std::size_t all =
        std::min<std::size_t>(allowed.rlim_cur, known_limit == 0 ? wanted_limit : known_limit.load());
    const std::size_t open = count_own_descriptors().value_or(all);
    if (leaves_room(open + open / 10, /*local=*/true, all)) return "";
    return "its daemon has " + std::to_string(open) + " descriptors open, and refuses local processes at half of its " +
           std::to_string(all) + " (LimitNOFILE=, ulimit -n)";
}

int accept_limited(int fd, sockaddr* address, socklen_t* size, int flags) {
    const auto accepted = static_cast<int>(::syscall(SYS_accept4, fd, address, size, flags));
    if (accepted < 0) return fail_for_now();
    // The kernel gives the lowest free number, so all lower ones are open. Above it there are hardly any but
    // connections.
    const std::size_t open = static_cast<std::size_t>(accepted) + watched_from(accepted);
    if (known_limit != 0 && !leaves_room(open, is_local(fd), known_limit)) {
        ::close(accepted);
        errno = ECONNABORTED;
        return -1;
    }
    const int connection = known_limit == 0 ? accepted : renumber(accepted);
    watch_reads(connection, fd);
    return connection;
}

}  // namespace bellwether::node
