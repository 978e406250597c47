#include "tools/run/runner.hpp"

#include "client/clock.hpp"
#include "protocol/wording.hpp"
#include "tools/run/say.hpp"

namespace bellwether::run {

namespace {

bool may_restart(const Outcome& outcome) {
    using Kind = Outcome::Kind;
    const bool has_led = outcome.kind == Kind::ended || outcome.kind == Kind::lost || outcome.kind == Kind::broken;
    return has_led && !outcome.was_told_to_end;
}

}  // namespace

Runner::Runner(const Shared& shared, Program program, Plan plan)
    : shared_{shared}, program_{std::move(program)}, plan_{std::move(plan)}, priority_{plan_.priority} {
    if (plan_.shards != 0) return;
    guardian_ = std::make_unique<Guardian>(program_);
    if (!plan_.is_quiet)
        say("waiting to lead " + plan_.election.str() + "; the command is held by " + guardian_->means());
}

std::array<int, 2> Runner::descriptors() const { return attempt_ ? attempt_->descriptors() : std::array{-1, -1}; }

protocol::Time Runner::next_deadline() const {
    return outcome_ ? protocol::never : attempt_ ? attempt_->next_deadline() : resumes_at_;
}

void Runner::take_reports() {
    if (attempt_) attempt_->take_reports();
    end_attempt_if_over();
}

void Runner::take_signal(int signal) {
    if (attempt_) {
        attempt_->take_signal(signal);
        end_attempt_if_over();
    } else if (!outcome_ && shared_.signals.ends_a_wait(signal)) {
        outcome_ = {.kind = Outcome::Kind::told_off, .wait_status = signal};
    }
}

void Runner::take_check(const protocol::Condition& condition) {
    if (attempt_) attempt_->take_check(condition);
}

void Runner::go_on() {
    if (!outcome_ && !attempt_ && client::now() >= resumes_at_) {
        const CheckProcess* check = shared_.check ? &*shared_.check : nullptr;
        attempt_.emplace(Surroundings{shared_.context, program_, guardian_, shared_.signals, shared_.terminal, check},
                         plan_);
        if (plan_.shards != 0) attempt_->never_wait();
    }
    if (attempt_) attempt_->go_on();
    end_attempt_if_over();
}

void Runner::end_attempt_if_over() {
    has_led_ |= works();
    if (!attempt_ || !attempt_->outcome()) return;
    const Outcome outcome = *attempt_->outcome();
    const bool is_about_all = outcome.kind == Outcome::Kind::refused || outcome.kind == Outcome::Kind::not_led;
    if (!outcome.text.empty()) is_about_all ? say_once(outcome.text) : say_about(plan_, outcome.text);
    attempt_.reset();
    if (plan_.shards != 0) guardian_.reset();
    if (outcome.kind == Outcome::Kind::checked) return;
    // Shards move between hosts that are well, and one that has left may have to come back.
    const bool has_moved = plan_.shards != 0 && outcome.kind == Outcome::Kind::lost;
    if ((plan_.is_service || has_moved) && may_restart(outcome)) return pause_after(outcome);
    outcome_ = outcome;
}

void Runner::pause_after(const Outcome& outcome) {
    using End = BackOff::End;
    wait_without_limit();
    if (guardian_ && guardian_->is_dead()) {
        guardian_.reset();
        guardian_ = std::make_unique<Guardian>(program_);
        say("the command is held by " + guardian_->means());
    }
    const int status = as_a_shell_says(outcome.wait_status);
    const bool has_ended = outcome.kind == Outcome::Kind::ended;
    const auto pause = back_off_.after(outcome.ran, !has_ended    ? End::lost_leadership
                                                    : status == 0 ? End::succeeded
                                                                  : End::failed);
    if (has_ended) {
        say_about(plan_,
                  "the command ended with status " + std::to_string(status) + "; again in " + protocol::text(pause));
    }
    if (has_ended && back_off_.keeps_failing()) {
        say_once("the command keeps failing here, so other hosts go first; restart `run` after the repair");
    }
    plan_.too_short = back_off_.too_short();
    // The lowest priority that leads: it takes the job from no other host, but does it if no other can.
    plan_.priority = back_off_.keeps_failing() ? protocol::Priority{1} : priority_;
    resumes_at_ = client::now() + pause;
}

}  // namespace bellwether::run
