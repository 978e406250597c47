#include "tools/run/supervisor.hpp"

#include <poll.h>

#include <algorithm>
#include <csignal>

#include "client/clock.hpp"
#include "tools/run/say.hpp"

namespace bellwether::run {

namespace {

using namespace std::chrono_literals;

// Of shards: the signal that has ended them all, else a failure, else that a command has ended well.
int weight_of(const Outcome& outcome) {
    if (outcome.kind == Outcome::Kind::told_off) return 2;
    if (outcome.kind == Outcome::Kind::ended) return outcome.wait_status != 0 ? 4 : outcome.was_told_to_end ? 3 : 0;
    return 1;
}

}  // namespace

Supervisor::Supervisor(const std::vector<Work>& all, std::optional<node::HealthCheck> check)
    : check_settings_{std::move(check)}, is_quiet_{all.front().plan.is_quiet}, check_{check_settings_} {
    std::signal(SIGPIPE, SIG_IGN);
    for (const auto& [program, plan] : all)
        runners_.emplace_back(Runner::Shared{context_, signals_, terminal_, check_}, program, plan);
}

Outcome Supervisor::run() {
    for (bool has_led = false; !is_over();) {
        std::vector<Runner*> due = wait();
        for (Runner* runner : due) runner->take_reports();
        const bool had_signals = take_signals();
        if (take_checks() || had_signals) {
            due.clear();
            for (Runner& runner : runners_) due.push_back(&runner);
        }
        for (Runner* runner : due) runner->go_on();
        end_together();
        // --wait is about the first shard. The others are the standbys of other hosts.
        if (has_led || std::ranges::none_of(due, &Runner::has_led)) continue;
        has_led = true;
        for (Runner& runner : runners_) runner.wait_without_limit();
    }
    return *std::ranges::max_element(runners_, {}, [](const Runner& runner) {
                return weight_of(*runner.outcome());
            })->outcome();
}

bool Supervisor::is_over() const {
    return std::ranges::all_of(runners_, [](const Runner& runner) { return runner.outcome().has_value(); });
}

std::vector<Runner*> Supervisor::wait() {
    std::vector<pollfd> items;
    protocol::Time deadline = check_again_at_;
    for (const Runner& runner : runners_) {
        for (const int fd : runner.descriptors()) items.push_back({fd, POLLIN, 0});
        deadline = std::min(deadline, runner.next_deadline());
    }
    items.push_back({signals_.fd(), POLLIN, 0});
    items.push_back({check_ ? check_->fd() : -1, POLLIN, 0});
    const protocol::Time now = client::now();
    const auto span = std::chrono::ceil<std::chrono::milliseconds>(std::clamp(deadline, now, now + 1min) - now);
    (void)::poll(items.data(), items.size(), static_cast<int>(span.count()));
    Guardian::reap_orphans();

    std::vector<Runner*> due;
    const protocol::Time woken = client::now();
    for (std::size_t i = 0; i < runners_.size(); ++i) {
        const bool is_readable = items[2 * i].revents != 0 || items[2 * i + 1].revents != 0;
        if (is_readable || runners_[i].next_deadline() <= woken) due.push_back(&runners_[i]);
    }
    return due;
}

// A signal that arrives after the end is left to the caller.
bool Supervisor::take_signals() {
    bool had_any = false;
    while (const auto signal = is_over() ? std::nullopt : signals_.next()) {
        is_ending_ |= is_for_all(*signal);
        // A signal such as SIGHUP is for the commands, if there are any. The other shards keep waiting.
        const bool is_for_commands = !is_for_all(*signal) && std::ranges::any_of(runners_, &Runner::works);
        for (Runner& runner : runners_) {
            if (!is_for_commands || runner.works()) runner.take_signal(*signal);
        }
        had_any = true;
    }
    return had_any;
}

// If a command dies of such a signal, its runner ends. A `run` that stood for only some shards would look well.
void Supervisor::end_together() {
    const auto was_told = [](const Runner& runner) { return runner.outcome() && runner.outcome()->was_told_to_end; };
    if (is_ending_ || std::ranges::none_of(runners_, was_told)) return;
    is_ending_ = true;
    for (Runner& runner : runners_) runner.take_signal(SIGTERM);
}

bool Supervisor::take_checks() {
    if (!check_) return false;
    if (client::now() >= check_again_at_) {
        *check_ = CheckProcess{*check_settings_};
        check_again_at_ = protocol::never;
    }
    bool has_news = false;
    auto before = check_->condition().health;
    while (const auto condition = check_->next()) {
        if (std::exchange(before, condition->health) != condition->health && !is_quiet_)
            say("the check " + words(*condition));
        for (Runner& runner : runners_) runner.take_check(*condition);
        has_news = true;
    }
    if (check_->is_dead()) check_again_at_ = std::min(check_again_at_, client::now() + check_settings_->interval);
    return has_news;
}

}  // namespace bellwether::run
