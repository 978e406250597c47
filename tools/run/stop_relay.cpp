#include "tools/run/stop_relay.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <utility>

namespace bellwether::run {

using protocol::Time;

namespace {

// How long a service manager may take to signal all processes of a service, one after the other.
constexpr std::chrono::milliseconds time_to_signal_all{50};
// A signal that the guardian has received earlier than this was meant for it alone.
constexpr std::chrono::seconds memory_of_a_signal{2};

}  // namespace

void StopRelay::hear(Time now, int signal, bool is_from_systemd) {
    signals_[signal].heard_at = now;
    signals_[signal].is_from_systemd = is_from_systemd;
}

// A host that shuts down stops both `run` and its daemon, in any order. That is one stop for the command. So is the
// same signal twice in a moment: `timeout` sends it to its child and to its process group.
void StopRelay::pass_on(Time now, int signal) {
    if (signal == SIGTERM && std::exchange(terminated_by_, TerminatedBy::signal) == TerminatedBy::stop) return;
    signals_[signal].due = now + time_to_signal_all;
}

void StopRelay::stop(Time now, Time kill_at) {
    doubt_until_ = std::min(doubt_until_, now + (kill_at - now) / 2);
    for (auto& [signal, track] : signals_) {
        if (track.is_in_doubt) track.due = std::min(track.due, doubt_until_);
    }
    if (terminated_by_ != TerminatedBy::nothing) return;
    terminated_by_ = TerminatedBy::stop;
    signals_[SIGTERM].due = now;
}

void StopRelay::end_doubt() {
    std::erase_if(signals_, [](const auto& entry) { return entry.second.is_in_doubt; });
}

bool StopRelay::is_in_doubt() const {
    return std::ranges::any_of(signals_, [](const auto& entry) { return entry.second.is_in_doubt; });
}

Time StopRelay::next_deadline() const {
    Time next = protocol::never;
    for (const auto& [signal, track] : signals_) next = std::min(next, track.due);
    return next;
}

std::vector<StopRelay::Delivery> StopRelay::take_due(Time now) {
    std::vector<Delivery> deliveries;
    for (auto& [signal, track] : signals_) {
        if (now < track.due) continue;
        const Track was = std::exchange(track, {});
        const Delivery delivery =
            signal == SIGTERM && stop_signal_ ? Delivery{*stop_signal_, false} : Delivery{signal, true};
        // By the due time, because the host may have stood still since then.
        const bool may_have_it = delivery.signal == signal && was.due < was.heard_at + memory_of_a_signal;
        if (may_have_it && was.is_from_systemd) continue;
        if (may_have_it && !was.is_in_doubt) {
            track = {.due = std::min(now + grace_, doubt_until_), .is_in_doubt = true};
        } else {
            deliveries.push_back(delivery);
        }
    }
    return deliveries;
}

}  // namespace bellwether::run
