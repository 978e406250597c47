// While it exists, a signal handler interrupts this thread all the time.
#pragma once

#include <unistd.h>

#include <csignal>
#include <ctime>

#include <gtest/gtest.h>

namespace bellwether::tests {

class SignalStorm {
public:
    SignalStorm() {
        struct sigaction action{};
        action.sa_handler = [](int) {};
        ::sigaction(SIGURG, &action, &before_);
        sigevent event{};
        event.sigev_notify = SIGEV_THREAD_ID;
        event.sigev_signo = SIGURG;
        event._sigev_un._tid = ::gettid();
        EXPECT_EQ(::timer_create(CLOCK_MONOTONIC, &event, &timer_), 0);
        const itimerspec often{.it_interval = {.tv_nsec = 100'000}, .it_value = {.tv_nsec = 100'000}};
        EXPECT_EQ(::timer_settime(timer_, 0, &often, nullptr), 0);
    }
    SignalStorm(const SignalStorm&) = delete;
    SignalStorm& operator=(const SignalStorm&) = delete;
    ~SignalStorm() {
        ::timer_delete(timer_);
        ::sigaction(SIGURG, &before_, nullptr);
    }

private:
    struct sigaction before_{};
    timer_t timer_{};
};

}  // namespace bellwether::tests
