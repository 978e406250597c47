// Wakes one thread for any number of parties, each of which waits for a descriptor and for a time. It takes two
// descriptors in all. A Session has a poller of its own, and the sessions of the four calls share one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <span>

#include "protocol/base/time.hpp"

namespace bellwether::client {

// One thread at a time may use a poller and its alarms.
class Poller {
public:
    using Key = std::uint64_t;  // It names a party, and is not 0.

    Poller();  // Throws std::system_error if no descriptor is left.
    ~Poller();
    Poller(const Poller&) = delete;
    Poller& operator=(const Poller&) = delete;

    // Readable while a party is due. Any thread may wait for it.
    [[nodiscard]] int fd() const { return epoll_; }
    // Some of the parties that are due, of which one may stand twice. The next call overwrites them.
    [[nodiscard]] std::span<const Key> due();

private:
    friend class Alarm;
    using Times = std::multimap<protocol::Time, Key>;
    static constexpr int at_a_time = 32;  // Of the descriptors, and of the times.

    void set_timer();

    int epoll_;
    int timer_;
    Times times_;
    protocol::Time timer_at_ = protocol::never;
    std::array<Key, 2UZ * at_a_time> due_{};
};

// What one party waits for. Only the constructor allocates, so a party without memory is still woken.
class Alarm {
public:
    Alarm(std::shared_ptr<Poller> poller, Poller::Key key);
    ~Alarm();
    Alarm(const Alarm&) = delete;
    Alarm& operator=(const Alarm&) = delete;

    [[nodiscard]] int fd() const { return poller_->fd(); }

    // At most one descriptor, which must be ignored before it is closed. Throws std::system_error.
    void watch(int fd);
    void ignore_descriptor();

    void set(protocol::Time time);
    [[nodiscard]] protocol::Time time() const { return entry_->first; }

private:
    std::shared_ptr<Poller> poller_;
    Poller::Times::iterator entry_;
    int watched_ = -1;
};

}  // namespace bellwether::client
