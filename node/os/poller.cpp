#include "node/os/poller.hpp"

#include <cerrno>
#include <system_error>

namespace bellwether::node {
Poller::Poller() : epoll_{::epoll_create1(EPOLL_CLOEXEC)} {
    if (!epoll_) throw std::system_error{errno, std::generic_category(), "epoll_create1"};
}

void Poller::watch(int fd) { watch(fd, nullptr); }

void Poller::watch(SocketReadiness& readiness) {
    watch(readiness.fd(), &readiness);
    readiness.leave_to_poller();
    sockets_.push_back(&readiness);
}

void Poller::forget(int fd) {
    if (::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, fd, nullptr) == 0) ready_.pop_back();
}

void Poller::forget(SocketReadiness& readiness) {
    if (std::erase(sockets_, &readiness) > 0) forget(readiness.fd());
}

void Poller::watch(int fd, SocketReadiness* readiness) {
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.ptr = readiness;
    if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd, &event) != 0) {
        throw std::system_error{errno, std::generic_category(), "epoll_ctl"};
    }
    ready_.emplace_back();
}

void Poller::wait(bool at_once) {
    for (SocketReadiness* readiness : sockets_) {
        if (readiness->has_more()) at_once = true;
    }
    const auto look = [&](int timeout) {
        return ::epoll_wait(epoll_.get(), ready_.data(), static_cast<int>(ready_.size()), timeout);
    };
    int count = look(at_once ? 0 : -1);
    // A process that was stopped or frozen wakes with this error, and must see what has arrived meanwhile.
    if (count < 0 && errno == EINTR) count = look(0);
    if (count < 0 && errno != EINTR) throw std::system_error{errno, std::generic_category(), "epoll_wait"};
    for (int i = 0; i < count; ++i) {
        if (auto* readiness = static_cast<SocketReadiness*>(ready_[static_cast<std::size_t>(i)].data.ptr))
            readiness->touch();
    }
}

}  // namespace bellwether::node
