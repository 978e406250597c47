#include "client/calls/wait.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "client/timeout.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::calls {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::never;
using protocol::Time;

namespace {

constexpr Duration late_news = 200ms;  // A host may hear so late that another host has released the lock.
constexpr Duration longest_gap = 1s;  // A busy lock is free for a moment between two holders, and still counts as held.
constexpr Duration usual_pause = 200ms;
constexpr Duration longest_pause_at_limit = 2s;
constexpr Duration pause_after_late_grants = 5s;  // Each attempt disturbs the other hosts.

}  // namespace

void Wait::begin_again(Time now) {
    since_ = now;
    to_log_.begin_again(now);
}

bool Wait::hear(Time now, const client::SessionEvent& event) {
    if (const auto* waiting = std::get_if<client::Waiting>(&event)) {
        if (waiting->wait_up_to.count() != 0)
            timeout_ = client::end_of_renewed_wait(since_, now, waiting->wait_up_to) - since_;
        waiting->cause.empty() ? hear_hindrance(*waiting) : hear_cause(now, *waiting);
        return true;
    }
    if (std::holds_alternative<client::Joined>(event)) {
        to_log_.note_join(now);
    } else if (std::holds_alternative<client::Granted>(event)) {
        to_log_.end();
        logged_hindrance_.clear();
    } else {
        return false;
    }
    const bool had_obstacle = std::exchange(has_obstacle_, false);
    word_ = text_ = hindrance_ = "";
    return had_obstacle;
}

void Wait::hear_cause(Time now, const client::Waiting& waiting) {
    has_obstacle_ = waiting.cause != "not_leading";
    if (has_obstacle_) first_obstacle_at_ = std::min(first_obstacle_at_, now);
    if (!has_obstacle_ && word_ == "held") {
        word_ends_at_ = std::min(word_ends_at_, now + longest_gap);
    } else {
        word_ = has_obstacle_ ? waiting.cause : "";
        text_ = has_obstacle_ || campaign_->once ? waiting.text : "";
        word_ends_at_ = never;
    }
    // A holder is no fault. A job is silent until it gives up, because cron mails each line.
    const bool is_fault = waiting.cause != "held" || waiting.is_in_circle;
    if (!campaign_->once)
        to_log_.hear(is_fault ? waiting : client::Waiting{.text = waiting.text, .cause = "not_leading"}, true);
}

void Wait::hear_hindrance(const client::Waiting& waiting) {
    const bool is_at_limit = waiting.reason == "limit";
    has_obstacle_ = false;  // At a limit the lock may be free, so a try-lock goes on.
    word_ = is_at_limit ? "limit" : waiting.reason.empty() ? "no_daemon" : "";
    text_ = waiting.text;
    word_ends_at_ = never;
    to_log_.end();
    if (!is_at_limit || !campaign_->is_lock) hindrance_ = waiting.text;
}

void Wait::note_silence() {
    if (word_ != "no_daemon") hear_hindrance({.text = "the daemon does not answer"});
}

// A short timeout of a lock holds only while an obstacle stands, because a free lock needs an election.
Time Wait::gives_up_at() const {
    if (!timeout_) return never;
    if (!campaign_->is_lock) return since_ + *timeout_;
    const Time least = has_obstacle_
                           ? first_obstacle_at_ + late_news
                           : since_ + (*timeout_ == 0s ? client::time_for_one_try : client::time_for_short_try);
    return std::max(since_ + *timeout_, least);
}

Error Wait::timeout_error(Time now) const {
    const std::string name = '"' + campaign_->election.str() + '"';
    std::string text =
        campaign_->is_lock ? "this call did not get the lock " + name : "this process did not lead " + name;
    text += " in time (" + protocol::text(*timeout_) + ')';
    const bool stands = now < word_ends_at_;
    if (stands && !text_.empty()) text += ": " + text_;
    return {.kind = Error::Kind::timeout, .reason = stands ? word_ : "", .text = text};
}

// At a limit, the pause grows with the wait, because thousands of calls may wait so.
Duration Wait::pause_after(Time now, const std::optional<client::Waiting>& met) const {
    if (met && met->reason == "clock") return pause_after_late_grants;
    if (!met || met->reason != "limit") return usual_pause;
    if (campaign_->shards != 0) return protocol::pause_without_room;
    return std::clamp((now - since_) / 2, usual_pause, longest_pause_at_limit);
}

Time Wait::next_line_at() const { return has_new_hindrance() ? protocol::long_ago : to_log_.next_deadline(); }

std::optional<std::string> Wait::take_line(Time now) {
    if (!has_new_hindrance()) return to_log_.take_line(now);
    logged_hindrance_ = hindrance_;
    return hindrance_ + "; waiting";
}

}  // namespace bellwether::calls
