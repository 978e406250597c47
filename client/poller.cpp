#include "client/poller.hpp"

#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <system_error>
#include <utility>

#include "client/clock.hpp"

namespace bellwether::client {

namespace {

constexpr Poller::Key key_of_timer = 0;

bool attach(int epoll, int fd, Poller::Key key) {
    epoll_event event{.events = EPOLLIN, .data = {.u64 = key}};
    return ::epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event) == 0;
}

}  // namespace

Poller::Poller()
    : epoll_{::epoll_create1(EPOLL_CLOEXEC)}, timer_{::timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC)} {
    if (epoll_ >= 0 && timer_ >= 0 && attach(epoll_, timer_, key_of_timer)) return;
    const int error = errno;
    ::close(timer_);
    ::close(epoll_);
    throw std::system_error(error, std::generic_category(), "no descriptor for a session");
}

Poller::~Poller() {
    ::close(timer_);
    ::close(epoll_);
}

std::span<const Poller::Key> Poller::due() {
    std::array<epoll_event, at_a_time> events{};
    const int ready = std::max(::epoll_wait(epoll_, events.data(), at_a_time, 0), 0);
    std::size_t count = 0;
    for (const epoll_event& event : std::span{events}.first(static_cast<std::size_t>(ready))) {
        if (event.data.u64 != key_of_timer) due_.at(count++) = event.data.u64;
    }
    const protocol::Time present = now();
    for (const auto& [time, key] : times_) {
        if (time > present || count == due_.size()) break;
        due_.at(count++) = key;
    }
    return std::span{due_}.first(count);
}

// The timer is never read, so it stays readable until the first time moves.
void Poller::set_timer() {
    const protocol::Time first = times_.empty() ? protocol::never : times_.begin()->first;
    if (std::exchange(timer_at_, first) == first) return;
    const std::int64_t ns = first >= protocol::never ? 0 : std::max<std::int64_t>(first.time_since_epoch().count(), 1);
    const itimerspec spec{.it_value = {.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000}};
    ::timerfd_settime(timer_, TFD_TIMER_ABSTIME, &spec, nullptr);
}

Alarm::Alarm(std::shared_ptr<Poller> poller, Poller::Key key)
    : poller_{std::move(poller)}, entry_{poller_->times_.emplace(protocol::never, key)} {}

Alarm::~Alarm() {
    ignore_descriptor();
    poller_->times_.erase(entry_);
    poller_->set_timer();
}

void Alarm::watch(int fd) {
    if (!attach(poller_->epoll_, fd, entry_->second))
        throw std::system_error(errno, std::generic_category(), "cannot watch a descriptor");
    watched_ = fd;
}

void Alarm::ignore_descriptor() {
    if (watched_ >= 0) ::epoll_ctl(poller_->epoll_, EPOLL_CTL_DEL, std::exchange(watched_, -1), nullptr);
}

void Alarm::set(protocol::Time time) {
    auto entry = poller_->times_.extract(entry_);
    entry.key() = time;
    entry_ = poller_->times_.insert(std::move(entry));
    poller_->set_timer();
}

}  // namespace bellwether::client
