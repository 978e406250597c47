#include "node/mesh/attempts.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace bellwether::node {

using protocol::Duration;
using protocol::Time;

namespace {

// How long after its own timeouts ZeroMQ may report the end of an attempt.
constexpr std::chrono::seconds time_to_report{1};
// While a host is off, some attempts fail at once as well: the kernel has just found that no host answers there.
constexpr std::chrono::seconds silence_counts_for{5};
// During this time the status may name an old cause, as when a host is switched off after its daemon has stopped.
constexpr std::chrono::seconds connect_is_repeated_for{3};

}  // namespace

Attempts::Attempts(Time now, std::vector<Way> ways, const Pace& pace, std::uint32_t seed)
    : ways_{std::move(ways)}, pace_{pace}, dice_{seed}, down_since_{now} {}

Attempts::Outcome Attempts::hear(Time now, std::uint64_t attempt, Report report) {
    // Whatever the silent link does, it has ended the doubt.
    if (silent_ && silent_->number == attempt && report >= Report::delivered) return_to_silent();
    if (!present_ || present_->number != attempt) return {};
    if (report == Report::connected) {
        if (std::exchange(present_->repeat_after, std::nullopt)) began_ = round_began_ = now;
        if (!std::exchange(is_connected_, true)) deadline_ = now + pace_.handshake + time_to_report;
    } else if (report == Report::shook_hands) {
        if (!silent_) go_up();
    } else if (report == Report::delivered) {
        if (silent_) go_up();
        if (is_up_) failure_.reset();
    } else if (is_up_) {
        round_began_ = now;
        pause(now);
    } else if (report == Report::hung_up && !present_->is_probe && !has_lasted(now, pace_.handshake)) {
        probe(now);
    } else {
        return fail(now, cause_of(now, report));
    }
    return {};
}

Attempts::Outcome Attempts::keep_deadline(Time now) {
    if (now < deadline_) return {};
    if (present_ && !present_->repeat_after) {
        return fail(now, cause_of(now, is_connected_ ? Report::closed : Report::not_connected));
    }
    const std::optional<Duration> repeat_after = repeat_after_;
    begin_round(now);
    if (present_ && repeat_after) {
        present_->repeat_after = repeat_after;
        deadline_ = now + connect_is_repeated_for;
    }
    return {};
}

void Attempts::doubt(Time now) {
    if (!is_up_) return;
    silent_ = present_;
    begin_round(now);
}

// The failure stays until that link has delivered. If the link ends instead, the next attempt alone could take a host
// that is off for one that refuses.
void Attempts::return_to_silent() {
    if (!silent_) return;
    present_ = silent_;
    addresses_.return_to(present_->address);
    ways_tried_ = 0;
    const std::optional<Failure> beside = failure_;
    go_up();
    failure_ = beside;
}

void Attempts::begin_anew(Time now, Time at) {
    return_to_silent();
    drop(now);
    deadline_ = at;
}

void Attempts::take_addresses(Time now, const std::vector<std::string>& hosts, std::uint16_t port) {
    const bool has_turned = addresses_.take(hosts, port);
    if (failure_ && !addresses_.has(failure_->attempt.address)) failure_.reset();
    const bool repeats = repeat_after_ || (present_ && present_->repeat_after);
    if (has_turned || (repeats && addresses_.count() > 1)) begin_round(now);
}

void Attempts::move_to(Time now, const std::vector<std::string>& hosts, std::uint16_t port) {
    return_to_silent();
    addresses_.keep_former(is_up_);
    failure_.reset();
    take_addresses(now, hosts, port);
}

void Attempts::change_ways(Time now, std::vector<Way> ways, bool own_key_changed) {
    return_to_silent();
    const Way before = ways_.empty() ? Way{} : ways_[first_way_];
    ways_ = std::move(ways);
    const auto same = std::ranges::find(ways_, before);
    first_way_ = same == ways_.end() ? 0 : static_cast<std::size_t>(same - ways_.begin());
    pause_ = {};
    if (!is_up_ || same == ways_.end() || (own_key_changed && !before.is_plain())) begin_round(now);
}

void Attempts::begin_round(Time now) {
    drop(now);
    if (ways_.empty() || !addresses_.is_known()) return;
    round_began_ = now;
    addresses_tried_ = ways_tried_ = 0;
    dial(now);
}

void Attempts::dial(Time now) {
    present_ = Attempt{++last_number_, addresses_.present(), ways_[(first_way_ + ways_tried_) % ways_.size()]};
    began_ = now;
    is_connected_ = false;
    deadline_ = now + pace_.connect + time_to_report;
}

// A peer with another key hangs up just as one in the other mode does. Only its greeting tells them apart.
void Attempts::probe(Time now) {
    present_->number = ++last_number_;
    present_->is_probe = true;
    is_connected_ = true;
    deadline_ = now + pace_.handshake;
}

void Attempts::go_up() {
    silent_.reset();
    is_connected_ = is_up_ = true;
    deadline_ = protocol::never;
    first_way_ = (first_way_ + std::exchange(ways_tried_, 0)) % ways_.size();
    addresses_.confirm();
    pause_ = {};
    repeat_after_.reset();
    failure_.reset();
}

void Attempts::drop(Time now) {
    if (std::exchange(is_up_, false)) down_since_ = now;
    present_.reset();
    repeat_after_.reset();
    deadline_ = protocol::never;
}

// ZeroMQ does not say that the time was up. But a host or a firewall that refuses does so at once, and a host that is
// off or a firewall that drops lets the time pass.
Failure::Cause Attempts::cause_of(Time now, Report end) const {
    using enum Failure::Cause;
    switch (end) {
        case Report::key_refused: return key_refused;
        case Report::other_mode: return other_mode;
        case Report::same_mode: return present_->way.is_plain() ? no_protocol : wrong_key;
        case Report::not_connected: return has_lasted(now, pace_.connect) ? unanswered : unreachable;
        default: return has_lasted(now, pace_.handshake) ? hangs : no_protocol;
    }
}

// A little less than the timeout, as ZeroMQ has a clock of its own.
bool Attempts::has_lasted(Time now, Duration timeout) const { return now - began_ >= timeout * 3 / 4; }

Attempts::Outcome Attempts::fail(Time now, Failure::Cause cause) {
    const Failure failure{cause, *present_, now};
    if (ways_tried_ == 0 || !failure.is_of_handshake() || cause > of_turn_->cause) of_turn_ = failure;
    if (failure.is_of_handshake() && ++ways_tried_ < ways_.size()) {
        dial(now);
        return {.has_failed_handshake = true};
    }
    remember(*of_turn_);
    ways_tried_ = 0;
    addresses_.turn_to_next();
    ++addresses_tried_ < addresses_.count() ? dial(now) : pause(now);
    return {failure.is_of_handshake(), of_turn_};
}

void Attempts::remember(const Failure& failure) {
    using enum Failure::Cause;
    if (failure_ && failure.cause < failure_->cause) {
        if (failure.attempt.address != failure_->attempt.address) return;
        if (failure_->cause == unanswered && failure.at < failure_->at + silence_counts_for) return;
    }
    failure_ = failure;
}

void Attempts::pause(Time now) {
    drop(now);
    const Pace::Pauses& pauses = failure_ && failure_->is_refusal() ? pace_.while_refused : pace_.while_away;
    pause_ = std::clamp(2 * pause_, pauses.first, pauses.longest);
    const Duration left_out{std::uniform_int_distribution<Duration::rep>{0, pause_.count() / 2}(dice_)};
    deadline_ = std::max(now, round_began_ + pause_ - left_out);
    const Duration round = now - round_began_;
    const bool fails_at_once = failure_ && failure_->cause < Failure::Cause::unanswered && round < pause_ / 2;
    if (fails_at_once && pause_ == pauses.longest && addresses_.count() == 1) repeat_after_ = pause_ - round;
}

}  // namespace bellwether::node
