#include "client/calls/term.hpp"

#include <algorithm>
#include <utility>

#include "client/calls/threads.hpp"
#include "client/timeout.hpp"
#include "protocol/base/params.hpp"

namespace bellwether {

using protocol::Duration;
using protocol::Time;

bool Leadership::may_act() const noexcept {
    term_->note_sign_of_life();
    return term_->lasts();
}

std::uint64_t Leadership::token() const noexcept { return term_->token().value; }

bool Leadership::wait(std::chrono::duration<double> span) const {
    const auto bounded = std::clamp<decltype(span)>(span, {}, std::chrono::years{100});
    if (may_act()) term_->sleep(std::chrono::ceil<protocol::Duration>(bounded));
    return may_act();
}

std::stop_token Leadership::stop_token() const { return term_->stop_token(); }

std::string Leadership::reason() const { return term_->reason(); }

namespace calls {

Term::Term(Keeper& keeper, client::Guard guard, const Options& options)
    : keeper_{keeper},
      guard_{std::move(guard)},
      stop_{options.stop},
      stuck_after_{client::clamped(options.stuck_after.value_or({}))},
      grace_{options.grace > Duration{} ? client::clamped(options.grace)
                                        : protocol::ElectionSettings{}.handover_timeout} {}

// The keeper looks at it with each extension, so it need not be woken.
void Term::note_sign_of_life() noexcept {
    if (stuck_after_ == Duration{}) return;
    asked_at_.store(client::now(), std::memory_order_relaxed);
    has_shown_life_.store(true, std::memory_order_relaxed);
}

void Term::sleep(Duration span) {
    const Time until = client::now() + span;
    for (Locked locked{keeper_.mutex()}; !has_ended_ && client::now() < until;) wait_until(ended_, locked, until);
}

// A callback of the program may block, so it runs on a thread that serves this term alone.
std::stop_token Term::stop_token() {
    if (!lasts()) {
        std::stop_source ended;
        ended.request_stop();
        return ended.get_token();
    }
    const Locked locked{keeper_.mutex()};
    if (!source_.stop_possible()) {
        std::stop_source source;
        thread_without_signals([self = shared_from_this(), source]() mutable {
            for (Locked waiting{self->keeper_.mutex()}; !self->has_ended_;) self->ended_.wait(waiting);
            source.request_stop();
        }).detach();
        source_ = source;
    }
    return source_.get_token();
}

std::string Term::reason() {
    if (lasts()) return "";
    if (!keeper_.is_ours()) return "forked";
    const Locked locked{keeper_.mutex()};
    catch_up();
    return reason_;
}

// The work may learn of these two ends before the keeper does.
void Term::catch_up() {
    if (stop_.stop_requested()) ask_to_stop("left");
    if (guard_.valid_until() == Time{}) end("expired");
}

void Term::end(std::string_view reason) {
    if (has_ended_.exchange(true)) return;
    ended_.notify_all();
    reason_ = reason;
}

void Term::ask_to_stop(std::string_view reason) {
    if (!has_ended_) grace_ends_at_ = client::now() + grace_;
    end(reason);
}

std::string Term::note_return() {
    catch_up();
    is_at_work_ = false;
    std::string reason = reason_;
    end("left");
    return reason;
}

Time Term::stuck_at() const {
    if (stuck_after_ == Duration{} || !is_at_work_) return protocol::never;
    return std::max(asked_at_.load(std::memory_order_relaxed) + stuck_after_, grace_ends_at_);
}

}  // namespace calls

}  // namespace bellwether
