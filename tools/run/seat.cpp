#include "tools/run/seat.hpp"

#include <csignal>
#include <utility>

#include "protocol/base/advice.hpp"
#include "protocol/base/refusals.hpp"
#include "protocol/step/ending.hpp"

namespace bellwether::run {

namespace {

// With this status the other nodes know that a person has stopped the work, and let this host lead again soon (11.14).
constexpr std::uint8_t stopped_cleanly = 128 + SIGTERM;

std::string nodes_stand(const protocol::session::Campaign& campaign) {
    const protocol::ElectionName& election = campaign.election;
    if (election == protocol::ElectionName{}) {
        return "add --election NAME, with any name for this job, such as --election backup; the default election "
               "chooses a host, not a command";
    }
    const std::string of_shard = campaign.shards == 0 ? "" : ", and below each table of one of its shards,";
    return "this election chooses a host, not a command: to let commands lead it, set candidate = \"session\" below "
           "[elections." +
           election.str() + "]" + of_shard + " in the configuration of every node. Then " +
           protocol::drain_and_restart_in_turn();
}

}  // namespace

Seat::Seat(Surroundings& around, const Plan& plan, const protocol::session::Campaign& campaign,
           client::SessionBundle::OnExtended on_extended)
    : plan_{plan},
      is_call_{campaign.once.has_value()},
      bundle_{around.bundle},
      session_{around.context, plan.run_dir, campaign} {
    if (campaign.shards != 0) bundle_.add(session_, std::move(on_extended));
}

void Seat::give_back() { risks_slot() ? session_.leave_unused() : session_.revoked(); }

void Seat::begin() {
    has_begun_ = true;
    if (is_call_) session_.started();
}

void Seat::note_sign_of_life() {
    if (plan_.campaign.reports_start && !std::exchange(has_shown_life_, true)) session_.started();
}

// A service that was told to end may give any status.
void Seat::leave_after(int exit_status, protocol::session::Failure failure, bool was_told) {
    if (was_told && !is_call_) return leave(was_told);
    const bool is_answer = failure == protocol::session::Failure::none && protocol::concerns_only_caller(exit_status);
    if (plan_.campaign.is_lock && is_answer) return leave(was_told);
    wait_only_if_last(was_told);
    session_.ended(static_cast<std::uint8_t>(exit_status), failure);
}

void Seat::leave_late() {
    if (is_call_ && !has_begun_) return leave(false);
    wait_only_if_last(false);
    session_.resign_late();
}

void Seat::leave(bool was_told) {
    wait_only_if_last(was_told);
    if (was_told && !is_call_) {
        session_.ended(stopped_cleanly);
    } else if (has_begun_) {
        session_.resign();
    } else {
        session_.resign_unused();
    }
}

// The daemon would ignore the last words of a process that has ended. One that goes on has other things to do.
void Seat::wait_only_if_last(bool was_told) {
    if (!plan_.is_alone || (plan_.again != Plan::Again::never && !was_told)) session_.never_wait();
}

void Seat::note_stopped_command(pid_t pid) {
    if (std::exchange(stopped_command_, pid) != pid) session_.report_stopped_command(static_cast<std::uint32_t>(pid));
}

Outcome Seat::outcome_of(const client::Refused& refused) const {
    if (refused.reason == "done") return {.kind = Outcome::Kind::skipped, .text = plan_.is_quiet ? "" : refused.text};
    const bool is_undone =
        protocol::session::refusal_kind(refused.reason) == protocol::session::RefusalKind::job_undone;
    if ((is_call_ && is_undone) || refused.reason == "deadlock") {
        return {.kind = Outcome::Kind::not_led, .text = "the command was not started: " + refused.text};
    }
    return {.kind = Outcome::Kind::refused,
            .text = refused.reason == "node_stands" ? nodes_stand(plan_.campaign)
                    : refused.text.empty()          ? refused.reason
                                                    : refused.text};
}

}  // namespace bellwether::run
