// What the threads of the four calls have in common.
#pragma once

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <thread>
#include <utility>

#include "client/clock.hpp"

namespace bellwether::calls {

// The mutex of the keeper. A function that takes it may give it up for a while.
using Locked = std::unique_lock<std::mutex>;

// Gives the mutex up while the program's code runs, or a thread is awaited.
class Unlocked {
public:
    explicit Unlocked(Locked& locked) : locked_{locked} { locked_.unlock(); }
    ~Unlocked() { locked_.lock(); }
    Unlocked(const Unlocked&) = delete;
    Unlocked& operator=(const Unlocked&) = delete;

private:
    Locked& locked_;
};

// It may also return sooner.
inline void wait_until(std::condition_variable& changed, Locked& locked, protocol::Time time) {
    changed.wait_for(locked, std::min<protocol::Duration>(time - client::now(), std::chrono::hours{1}));
}

// Signals belong to the program's own threads. A new thread inherits the mask, so it is never without it.
template <class Function>
[[nodiscard]] std::thread thread_without_signals(Function function) {
    struct Mask {
        Mask() {
            sigset_t all;
            ::sigfillset(&all);
            ::pthread_sigmask(SIG_SETMASK, &all, &before);
        }
        ~Mask() { ::pthread_sigmask(SIG_SETMASK, &before, nullptr); }
        sigset_t before{};
    } const mask;
    return std::thread{std::move(function)};
}

}  // namespace bellwether::calls
