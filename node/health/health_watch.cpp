#include "node/health/health_watch.hpp"

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <csignal>

#include "node/health/check_run.hpp"
#include "node/health/verdict.hpp"
#include "node/os/clock.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {

using protocol::Condition;
using protocol::Health;
using protocol::Time;

namespace {

// False as soon as `stop` is readable.
bool pause_until(Time time, int stop) {
    using std::chrono::milliseconds;
    pollfd item{.fd = stop, .events = POLLIN, .revents = 0};
    for (;;) {
        const auto left = std::chrono::ceil<milliseconds>(time - clock_now()).count();
        const auto span = std::clamp<std::int64_t>(left, 0, 60'000);
        if (::poll(&item, 1, static_cast<int>(span)) > 0) return false;
        if (clock_now() >= time) return true;
    }
}

}  // namespace

void watch_health(const HealthCheck& check, Health health, int stop,
                  const std::function<void(const Condition&)>& tell) {
    // If it is ignored, as some programs leave it for their children, no end of a check is seen.
    std::signal(SIGCHLD, SIG_DFL);
    Verdict verdict{check, health};
    std::optional<Condition> told;
    CheckRun run;
    for (Time next = clock_now();;) {
        const auto result = run.run(check, stop);
        if (!result) return;
        Condition condition{.health = verdict.note(clock_now(), result->passed), .text = result->text};
        if (condition != told) tell(condition);
        told = std::move(condition);
        next = std::max(next + check.interval, clock_now());
        if (!pause_until(next, stop)) return;
    }
}

HealthWatch::HealthWatch(const HealthCheck& check)
    : check_{check}, health_{check.is_set() ? Health::unsure : Health::passes} {
    if (check.is_set()) wishes_.post(check);
    // Also without a check: the reload that brings one may come while the host has no thread to spare.
    thread_ = start_thread("health check", [this] { run(); });
}

HealthWatch::~HealthWatch() {
    wishes_.post(std::nullopt);
    thread_.join();
}

void HealthWatch::change(const HealthCheck& check) {
    if (check == check_) return;
    check_ = check;
    wishes_.post(check_);
}

void HealthWatch::run() {
    const auto tell = [this](const Condition& condition) {
        health_ = condition.health;
        news_.post(condition);
    };
    pollfd item{.fd = wishes_.fd(), .events = POLLIN, .revents = 0};
    for (;;) {
        (void)::poll(&item, 1, -1);
        const auto wishes = wishes_.take();
        if (wishes.empty()) continue;
        const std::optional<HealthCheck>& check = wishes.back();
        if (!check) return;
        check->is_set() ? watch_health(*check, health_, wishes_.fd(), tell) : tell({});
        leave_orphans_to_kernel();
    }
}

}  // namespace bellwether::node
