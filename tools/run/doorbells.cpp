#include "tools/run/doorbells.hpp"

#include <sys/epoll.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "protocol/base/shards.hpp"

namespace bellwether::run {

Doorbells::Doorbells() : epoll_{::epoll_create1(EPOLL_CLOEXEC)} {
    if (!epoll_) throw std::system_error{errno, std::generic_category(), "epoll"};
}

void Doorbells::arm(Runner& runner) const {
    for (const int descriptor : runner.descriptors()) {
        if (descriptor < 0) continue;
        epoll_event event{.events = EPOLLIN | EPOLLONESHOT, .data = {.ptr = &runner}};
        if (::epoll_ctl(fd(), EPOLL_CTL_MOD, descriptor, &event) != 0 &&
            ::epoll_ctl(fd(), EPOLL_CTL_ADD, descriptor, &event) != 0) {
            throw std::system_error{errno, std::generic_category(), "cannot watch a descriptor"};
        }
    }
}

std::set<Runner*> Doorbells::take() const {
    std::array<epoll_event, 2 * std::size_t{protocol::max_shards}> events{};
    const int count = ::epoll_wait(fd(), events.data(), static_cast<int>(events.size()), 0);
    std::set<Runner*> rung;
    for (int i = 0; i < count; ++i) rung.insert(static_cast<Runner*>(events[static_cast<std::size_t>(i)].data.ptr));
    return rung;
}

}  // namespace bellwether::run
