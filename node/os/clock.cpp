#include "node/os/clock.hpp"

#include <sys/timerfd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <chrono>
#include <ctime>
#include <system_error>

#include "protocol/base/slot.hpp"

namespace bellwether::node {

using protocol::Duration;
using protocol::Time;

namespace {

constexpr std::int64_t second = 1'000'000'000;

timespec timespec_of(Time time) {
    const std::int64_t ns = time.time_since_epoch().count();
    return {.tv_sec = ns / second, .tv_nsec = ns % second};
}

}  // namespace

Time clock_now() {
    timespec now{};
    [[maybe_unused]] const int result = ::clock_gettime(CLOCK_BOOTTIME, &now);
    assert(result == 0);
    return Time{Duration{now.tv_sec * second + now.tv_nsec}};
}

std::uint64_t time_of_day_ms() {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

std::chrono::sys_seconds time_of_day() {
    return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
}

std::chrono::seconds utc_offset_at(std::chrono::sys_seconds time) {
    const std::time_t seconds = time.time_since_epoch().count();
    std::tm local{};
    ::localtime_r(&seconds, &local);
    return std::chrono::seconds{local.tm_gmtoff};
}

std::chrono::sys_seconds local_beginning(std::chrono::sys_seconds begin, const protocol::session::Once& call) {
    if (call.utc_offset != utc_offset_at(*call.time)) return begin;
    return protocol::jobs::Slot{begin, call.per, *call.utc_offset}.local_begin(utc_offset_at(begin));
}

Duration time_worked() {
    timespec worked{};
    [[maybe_unused]] const int result = ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &worked);
    assert(result == 0);
    return Duration{worked.tv_sec * second + worked.tv_nsec};
}

Alarm::Alarm() : timer_(::timerfd_create(CLOCK_BOOTTIME, TFD_NONBLOCK | TFD_CLOEXEC)) {
    if (!timer_) throw std::system_error(errno, std::generic_category(), "no timer for the clock");
}

void Alarm::set(Time time) {
    if (time == set_to_) return;
    set_to_ = time;
    itimerspec spec{};
    // A value of zero would switch the timer off.
    if (time != protocol::never) spec.it_value = timespec_of(std::max(time, Time{Duration{1}}));
    [[maybe_unused]] const int result = ::timerfd_settime(fd(), TFD_TIMER_ABSTIME, &spec, nullptr);
    assert(result == 0);
}

void Alarm::silence() {
    if (clock_now() < set_to_) return;  // That is so in most turns, and the clock needs no system call.
    std::uint64_t expirations = 0;
    const bool has_fired = ::read(fd(), &expirations, sizeof expirations) == sizeof expirations;
    // After it has fired, set() must accept the same time again.
    if (has_fired) set_to_ = protocol::never;
}

}  // namespace bellwether::node
