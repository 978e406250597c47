#include "client/calls/seat.hpp"

#include <algorithm>
#include <exception>
#include <tuple>
#include <utility>
#include <variant>

#include "protocol/base/wording.hpp"

namespace bellwether::calls {

using client::now;
using protocol::never;
using protocol::Time;

namespace {

constexpr std::chrono::seconds longest_join{1};  // Of a seat that leaves.

}  // namespace

Seat::Seat(Keeper& keeper, const std::filesystem::path& run_dir, const protocol::session::Campaign& campaign,
           Owner owner, std::shared_ptr<Bundle> bundle)
    : Guest{keeper},
      owner_{std::move(owner)},
      bundle_{std::move(bundle)},
      session_{keeper.context(), run_dir, campaign, further_alarm(), /*is_of_seat=*/true} {
    if (bundle_) bundle_->sessions().add(session_, [this](const client::Extended& extended) { on(extended); });
}

Seat::~Seat() {
    if (bundle_) bundle_->sessions().remove(session_);
}

bool Seat::is_granted() const {
    return !term_ && !farewell_ && has_token() && session_.guard(session_.token()).valid_until() > now();
}

bool Seat::is_over() const { return !is_connected() && !is_granted() && (!term_ || term_->has_ended()); }

bool Seat::has_met_silence() const {
    return session_.is_over() && session_.receipt_ == client::Session::Receipt::none && !hindrance_;
}

std::string Seat::name_of_work() const {
    return campaign().shards == 0 ? "the work" : "the work of shard " + std::to_string(campaign().shard);
}

// --- What the call wants ---

std::shared_ptr<Term> Seat::begin() {
    term_ = std::make_shared<Term>(keeper(), session_.guard(session_.token()), owner_->options);
    covered_by_ = session_.token();
    covered_until_ = *session_.valid_until();
    ends_early_at_ = never;
    owes_start_ = campaign().reports_start;
    if (campaign().once) session_.report_with_receipt({.has_started = true});
    go_on();
    return term_;
}

void Seat::ask_to_stop() {
    if (term_) term_->ask_to_stop("left");
}

void Seat::finish(std::optional<Farewell> farewell, bool may_go_on) {
    const bool was_stuck = release_at_ != never;
    if (!term_ || (was_stuck && !campaign().once)) return;  // Only a job has not told the daemon of that yet.
    watch_work();
    if (!was_stuck) farewell_ = farewell;
    may_go_on ? release_later() : release();
    go_on();
}

void Seat::leave(Farewell farewell) {
    if (farewell_) return;
    farewell.is_unused = !term_;
    farewell_ = farewell;
    if (term_) {  // Its work may still act, so the token goes back later.
        report_end();
    } else if (is_connected() && !has_joined_) {
        joins_until_ = now() + longest_join;
    } else {
        resign();
    }
    go_on();
}

// After an exception of the call itself, its work may have had no end yet.
void Seat::abandon() {
    self_.reset(this);
    if (speaker_.joinable()) speaker_.join();
    owner_.reset();
    try {
        if (term_) std::ignore = term_->note_return();
        finish(failed, /*may_go_on=*/true);
        leave({});
    } catch (const std::exception&) {
        // Without memory for a report, the daemon learns of the end when the token goes back.
    }
    if (is_over() && !awaits_receipt()) return self_.reset();
    alarm().set(now());
}

// --- The end of a token ---

void Seat::release_later() {
    release_at_ = session_.valid_until().value_or(now());
    report_end();
}

// A job tells its end only when it resigns.
void Seat::report_end() {
    if (!farewell_ || !farewell_->exit_status || campaign().once) return;
    session_.report_with_receipt({.exit_status = farewell_->exit_status, .failure = farewell_->failure});
}

// That may be a newer token than the work's: the daemon grants one if a step outlasts its grace.
void Seat::release() {
    term_.reset();
    covered_until_ = std::min(covered_until_, now());
    release_at_ = never;
    farewell_ ? resign() : session_.revoked();
}

void Seat::resign() {
    joins_until_ = never;
    session_.end_with(*farewell_);
}

// --- The keeper's part ---

void Seat::attend() {
    if (bundle_) bundle_->attend();
    while (auto event = session_.next({})) {
        std::visit([this](auto& each) { on(each); }, *event);
        if (owner_ && owner_->hear_of_wait) owner_->hear_of_wait(*event);
    }
    if (term_ && now() >= term_->stuck_at() && release_at_ == never) give_up_as_stuck();
    go_on();
    if (!owner_ && is_over() && !awaits_receipt()) self_.reset();
}

void Seat::go_on() {
    if (term_) watch_work();
    if (term_ && release_at_ != never && (now() >= release_at_ || !is_connected())) release();
    if (joins_until_ != never && (has_joined_ || !is_connected() || now() >= joins_until_)) resign();

    Time next = std::min(release_at_, joins_until_);
    if (term_ && release_at_ == never) next = std::min(term_->stuck_at(), term_->has_ended() ? never : ends_early_at_);
    alarm().set(next);
    // Hundreds of calls may wait, and each seat is attended once a second.
    const std::pair answers{is_over(), awaits_receipt()};
    if ((std::exchange(told_, answers) != answers || is_granted()) && owner_) owner_->changed.notify_all();
}

void Seat::watch_work() {
    if (term_->has_shown_life() && std::exchange(owes_start_, false)) session_.started();
    // No further deadline can come, and the last step needs some of the time that is left. No host repeats a job, so a
    // job keeps all of it.
    if (const auto until = session_.valid_until(); session_.is_cut_off() && until && !campaign().once)
        ends_early_at_ = std::min(ends_early_at_, *until - (*until - now()) / 10);
    if (now() >= ends_early_at_) term_->end("expired");
}

// The work may go on at any moment, so its token goes back only at the last deadline.
void Seat::give_up_as_stuck() {
    const std::string text =
        name_of_work() + " has not called may_act() for " + protocol::text(*owner_->options.stuck_after);
    if (owner_->options.exit_when_stuck) owner_->voice.exit_as_stuck(text);
    term_->end("stuck");
    farewell_ = {.exit_status = 1, .failure = protocol::session::Failure::stuck};
    release_later();
    speaker_ = thread_without_signals([&voice = owner_->voice, text] { voice.say("giving up the lead: " + text); });
}

// --- What the session says ---

void Seat::on(const client::Joined& joined) {
    has_joined_ = true;
    slot_ = joined.slot.value_or(slot_);
    hindrance_.reset();
}

// While a term has its token, a new one waits for the end of that work.
void Seat::on(const client::Granted& granted) {
    slot_ = granted.slot.value_or(slot_);
    if (!term_) return;
    term_->end("expired");
    if (granted.clock < covered_until_) covered_by_ = granted.token;
    on(client::Extended{.token = granted.token, .valid_until = granted.valid_until});
}

void Seat::on(const client::Extended& extended) {
    if (extended.token == covered_by_) covered_until_ = std::max(covered_until_, extended.valid_until);
    if (!term_ || owes_start_) go_on();
}

void Seat::on(const client::Revoke& revoke) {
    if (!term_) return session_.leave_unused();
    const std::string_view reason = protocol::to_string(revoke.reason);
    revoke.reason == protocol::Reason::lease_lost ? term_->end(reason) : term_->ask_to_stop(reason);
}

void Seat::on(const client::Lost& /*lost*/) {
    if (term_) return term_->end("expired");
    if (is_connected()) session_.leave_unused();
}

void Seat::on(client::Refused& refused) {
    refusal_ = std::move(refused);
    if (term_) term_->end(refusal_->reason);
}

void Seat::on(const client::Waiting& waiting) {
    if (!waiting.cause.empty()) return;
    if (term_ && !waiting.reason.empty()) term_->end(waiting.reason);
    hindrance_ = waiting;
}

}  // namespace bellwether::calls
