// The hand-over: a planned change of leader. The leader asks its heir (the successor that it has chosen) whether it
// could win, stops its own work, and lets go (steps down). The heir then wins an ordinary election, so a hand-over
// needs no safety rule of its own.
//
// A session is a local process that wants to lead. A worker is a host that may lead, but has no vote and no disk. A
// hold is a time in which no node preempts the leader. A host is silent when it has not been heard for a second or
// more. Numbers in brackets are rules of docs/internals/rules.md.
#include <cassert>
#include <string>
#include <utility>

#include "protocol/base/wording.hpp"
#include "protocol/election/election.hpp"
#include "protocol/election/holding.hpp"
#include "protocol/election/kill_text.hpp"
#include "protocol/election/worker_advice.hpp"
#include "protocol/peers/stopping.hpp"

namespace bellwether::protocol {

namespace {

// How long the leader waits for the heir's answer: the time that the heir has for its rehearsal (pre-vote), plus one
// campaign timeout for the messages to travel (11.2, 11.8).
Duration patience_for_heir(const Params& params) { return params.brief(params.lease) + params.campaign_timeout; }

std::string with_kill(const Election& election, std::string outcome) {
    if (election.killed_after() == Duration{}) return outcome;
    const std::string work = "the work of " + election.name().str();
    return outcome + "; but " + kill_text(work, election.killed_after(), election.overrun()) + ": " + remedy_for_kill;
}

// What happens to a process that does not stop in time. In a shutdown its deadline runs out, and in an operator's pause
// the leader waits for it. If the leader could just as well stay, as in a transfer or a preemption, the process keeps
// leading and the hand-over fails. That includes a hand-over that began for a pause which has ended since; it has the
// reason `drain` and no heir (17.8, 24.3).
Holding::IfLate if_late(const Host& host, const HandOver& handover, bool is_paused, bool runs_job) {
    if (host.stop.has_begun()) return Holding::IfLate::runs_out;
    if (is_paused) return Holding::IfLate::is_awaited;
    // A scheduled job that is stopped for an outage keeps its deadline moving while the lease allows. Otherwise the
    // next run could start beside this one (17.14).
    if (runs_job && handover.reason == Reason::no_quorum) return Holding::IfLate::is_awaited;
    const bool is_wish =
        handover.heir == nobody ? handover.reason == Reason::drain : handover.reason != Reason::session_ended;
    return is_wish ? Holding::IfLate::leads_on : Holding::IfLate::runs_out;
}

// Whether the hand-over goes on waiting for an heir that cannot take over now, because it or a majority is silent.
// Waiting costs nothing while the work is still stopping. Hosts return from an outage one by one, so the heir also gets
// a sixth of a lease more once a majority is heard again (11.17).
bool bears_silence(const Host& host, const Others& others, HandOver& handover, bool is_work_stopping) {
    if (host.stop.has_begun()) return false;
    const bool may_return =
        host.means_workers(handover.heir) || (host.is_linked(handover.heir) && host.is_silent(handover.heir));
    if (host.is_quorum_silent() || (may_return && is_work_stopping)) {
        handover.deadline = never;
        return true;
    }
    if (!may_return || (handover.any_heir && others.best_heir(host, handover.tried) != nobody)) return false;
    handover.deadline = std::min(handover.deadline, host.now + host.params().lease / 6);
    return host.now < handover.deadline;
}

}  // namespace

// Names the lock or scheduled job for which an operator has to wait.
std::string Election::job_text() const {
    const std::string& host = host_.setup.own().name;
    if (sessions_.holds_lock()) return "a command on " + host + " holds the lock \"" + name_.str() + '"';
    return "the scheduled job \"" + name_.str() + "\" runs on " + host;
}

bool Election::has_ignored_revoke() const {
    const Holder* holder = sessions_.holder();
    return holder != nullptr && holder->end == SessionEnd::none && holder->session.has_ignored_revoke;
}

bool Election::has_silent_holder() const { return sessions_.has_living_holder() && sessions_.holder()->is_silent; }

std::string Election::stopped_command_text() const {
    const std::uint32_t pid = sessions_.has_living_holder() ? sessions_.holder()->stopped_command : 0;
    if (pid == 0) return "";
    return "the process" + (pid == SessionAlive::unknown_pid ? "" : " " + std::to_string(pid)) +
           " that does the work of " + name_.str() + " on " + host_.setup.own().name;
}

std::string Election::holder_text() const {
    const std::uint32_t pid = sessions_.holder()->session.pid;
    return "the process" + (pid == 0 ? "" : " " + std::to_string(pid)) + " that leads " + name_.str() + " on " +
           host_.setup.own().name;
}

std::string Election::ignored_revoke_text() const {
    return holder_text() + " did not stop within " + text(handover_time());
}

void Election::step_down(NodeId target, Duration hold, Requester requester) {
    const auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr) {
        const std::string other = name_of(known_leader());
        answer(context(), requester, false, "not_leader",
               "this node does not lead" + (other.empty() ? "" : "; " + other + " does"));
        return;
    }
    if (leader->handover) {
        answer(context(), requester, false, "busy", "a hand-over is under way already");
        return;
    }
    if (runs_job()) {
        answer(context(), requester, false, "job_runs", job_text());
        return;
    }
    const NodeId heir = target == nobody ? others_.best_heir(host_) : target;
    if (heir == nobody || !others_.is_able(host_, heir)) {
        answer(context(), requester, false, "no_heir", "no connected node could lead instead; this one still leads");
        return;
    }
    begin_handover(heir, Reason::stepdown, hold, target == nobody, requester);
}

void Election::transfer(NodeId target, Duration hold, Requester requester) {
    const auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr) {
        answer(context(), requester, false, "not_leader", "this node does not lead any more");
    } else if (leader->handover) {
        answer(context(), requester, false, "busy", "a hand-over is under way already");
    } else if (target == host_.self.node && (!host_.is_worker() || requester.named_life == host_.self.incarnation)) {
        const Duration left = hold_until_ - host_.now;
        hold_until_ = host_.now + hold;
        // The new hold is published at once, so that the next leader inherits it even if this one dies now (11.12).
        host_.publish_within({});
        answer(
            context(), requester, true, "",
            host_.setup.own().name + " leads already" +
                (left > hold ? "; the hold now ends in " + text(hold) + ", not in " + text(left)
                             : "; for " + text(hold) + " no node preempts it, nor the one that follows if it fails"));
    } else if (runs_job()) {
        answer(context(), requester, false, "job_runs", job_text());
    } else if (host_.is_linked(target) && host_.is_silent(target)) {
        answer(context(), requester, false, "not_eligible",
               host_.name_of(target) + " is silent: it is down or cut off");
    } else if (host_.is_quorum_silent()) {
        answer(context(), requester, false, "not_eligible", "too many voters are silent to elect another leader");
    } else if (!others_.is_able(host_, target)) {
        answer(context(), requester, false, "not_eligible",
               (host_.means_workers(target) ? "that worker" : host_.name_of(target)) +
                   (host_.means_workers(target) || host_.is_linked(target)
                        ? " may not lead now: `bellwether status --verbose` on its host says why"
                        : " is not connected to this node"));
    } else {
        begin_handover(target, Reason::transfer, hold, false, requester);
    }
}

void Election::hand_over_to_leave(Leader& leader) {
    if (const NodeId heir = others_.best_heir(host_); heir != nobody) {
        begin_handover(heir, host_.stop.reason(), {}, true, {});
    } else {
        // No node can take over. The daemon shuts down all the same, once its last deadline has passed (11.15).
        leader.handover = HandOver{.reason = host_.stop.reason(), .phase = HandOver::Phase::expiring};
        drive_handover(leader);  // This start leaves no action, so no further round would follow.
    }
}

void Election::begin_handover(NodeId heir, Reason reason, Duration hold, bool any_heir, Requester requester) {
    auto& leader = std::get<Leader>(role_);
    assert(!leader.handover);
    leader.handover = HandOver{.reason = reason, .hold = hold, .any_heir = any_heir, .requester = requester};
    prepare(*leader.handover, heir);
}

void Election::prepare(HandOver& handover, NodeId heir) {
    handover.heir = heir;
    handover.tried.push_back(heir);
    handover.phase = HandOver::Phase::probing;
    handover.request = host_.next_request();
    handover.deadline = host_.now + patience_for_heir(host_.params());
    decide({.rule = Rule::handover_prepare, .peer = heir, .reason = handover.reason});
    if (host_.is_worker() || host_.means_workers(heir)) {
        // With a worker on either side, the leader does not ask first. Each worker reports which voters it reaches, and
        // that already tells whether it could win (21.14).
        handover.phase = HandOver::Phase::expiring;
        handover.deadline = never;
        host_.publish_within(host_.params().publish_patience());
        return;
    }
    host_.send(heir, Transfer{.sender = host_.self.node,
                              .incarnation = host_.self.incarnation,
                              .request = handover.request,
                              .election = name_,
                              .step = TransferStep::prepare});
}

void Election::on_transfer(const Transfer& transfer) {
    if (transfer.step == TransferStep::prepare) {
        const Instance asks{transfer.sender, transfer.incarnation};
        const bool can_follow = eligible() == Eligible::yes && std::holds_alternative<Follower>(role_) &&
                                (voter_.is_free() || voter_.binding()->to == asks);
        std::optional<VoteRequest> probe;
        if (can_follow) {
            probe = vote_request(highest_term_);
            probe->probe = true;
        }
        successor_.prepare(context(), transfer, probe);
        return;
    }
    auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr || !leader->handover || leader->handover->request != transfer.request ||
        leader->handover->heir != transfer.sender || leader->handover->phase != HandOver::Phase::probing) {
        return;  // The answer is for an earlier hand-over or another heir, or is a repetition.
    }
    if (transfer.step != TransferStep::ready) {
        handover_failed(*leader, Rule::handover_refused);
        return;
    }
    leader->handover->phase = HandOver::Phase::expiring;
    leader->handover->deadline = never;
}

void Election::drive_handover(Leader& leader) {
    HandOver& handover = *leader.handover;
    if (handover.phase == HandOver::Phase::probing) {
        if (host_.now >= handover.deadline) {
            handover_failed(leader, Rule::handover_late);
        }
        return;
    }
    if (handover.reason == Reason::session_ended) {
        if (reason_to_let_go().empty() && leader.holder < max_holder) {
            // The hand-over began for lack of a session that may lead. Now there is one again, so the leader
            // stays (17.10).
            leader.handover.reset();
            return;
        }
        handover.heir = others_.best_heir_without_wait(host_, sessions_.was_lock() ? host_.self.node : nobody);
    }
    if (leader.may_be_believed(context())) {
        return;
    }
    if (handover.heir != nobody && !others_.is_able(host_, handover.heir)) {
        const bool is_work_stopping = sessions_.holder() != nullptr && !works_on(*sessions_.holder(), leader);
        if (!bears_silence(host_, others_, handover, is_work_stopping))
            return handover_failed(leader, Rule::handover_refused);
        // The heir may be dead, so the leader neither stops its work nor lets go for it yet (11.17).
        if (!is_work_stopping) return;
    }
    switch (holding().stop(handover.reason, if_late(host_, handover, is_paused(), runs_job()))) {
        case Holding::Stop::done: return depart(leader, handover.heir, handover.reason);
        case Holding::Stop::awaited: return;
        case Holding::Stop::ignored:
            if (handover.heir != nobody) others_.pause_longer_for(context(), handover.heir);
            return lead_on(leader, ignored_revoke_text() + "; it still leads");
    }
}

// The heir cannot take over. If any heir will do, the leader asks the next best one. When none is left, a leader that
// shuts down goes without an heir, and any other goes on leading (11.8).
void Election::handover_failed(Leader& leader, Rule why) {
    HandOver& handover = *leader.handover;
    decide({.rule = why, .peer = handover.heir, .span = patience_for_heir(host_.params())});
    // Null if the heir was "any worker", and the last waiting worker has just gone.
    const Peer* heir = host_.liveness.find(handover.heir);
    const bool is_outage =
        host_.is_quorum_silent() || (host_.is_linked(handover.heir) && host_.is_silent(handover.heir));
    if (heir != nullptr && !is_outage && !is_stopping(heir->last) && !heir->last.draining) {
        others_.pause_longer_for(context(), handover.heir);
    }
    if (const NodeId next = others_.best_heir(host_, handover.tried); handover.any_heir && next != nobody) {
        prepare(handover, next);
    } else if (host_.stop.has_begun()) {
        leader.handover = HandOver{.reason = host_.stop.reason(), .phase = HandOver::Phase::expiring};
    } else {
        lead_on(leader, "no node that was asked could win; this one still leads");
    }
}

void Election::lead_on(Leader& leader, const std::string& why) {
    answer(context(), leader.handover->requester, false, "unable", with_kill(*this, why));
    leader.handover.reset();
}

void Election::depart(Leader& leader, NodeId heir, Reason reason) {
    assert(!voter_.is_free() && voter_.binding()->to == host_.self);
    decide({.rule = Rule::handover_let_go,
            .peer = heir,
            .term = leader.term,
            .have = sessions_.size(),
            .reason = reason,
            .word = reason == Reason::session_ended ? reason_to_let_go() : ""});
    const bool involves_worker = heir != nobody && (host_.is_worker() || host_.means_workers(heir));
    const Duration patience = involves_worker ? host_.params().time_to_relay() : host_.campaign_timeout();
    departure_ = Departure{.heir = heir,
                           .is_after_stepping_down = has_stepped_down(),
                           .reason = reason,
                           .until = host_.now + (heir == nobody ? 1 : 2) * patience,
                           .hold_until = reason == Reason::transfer ? host_.now + leader.handover->hold : hold_until_,
                           .requester = leader.handover->requester};
    if (reason == Reason::stepdown) {
        stepped_down_until_ = host_.now + leader.handover->hold;
    } else if (reason == Reason::session_ended && heir != nobody && sessions_.front() != nullptr &&
               sessions_.repeated_failure() == leader.token()) {
        // The service keeps failing on this host, which might win again at once by its rank. So the host stays out
        // while it names its heir (25.8).
        stepped_down_until_ = departure_->until;
    }
    // A node that has let go normally holds back its own campaign, so that the heir goes first. If no other host wants
    // this lock, that wait would only delay the next caller on this host (11.7, 19.18).
    const bool is_free_lock =
        reason == Reason::session_ended && sessions_.was_lock() && !others_.is_any_eligible(host_);
    if (!involves_worker && !is_free_lock) heir_wait_until_ = host_.now + patience;
    if (const Incarnation named = departure_->requester.named_life; named != Incarnation{} && !host_.is_worker()) {
        heir_wait_until_ = adviser().expect(named, std::max(host_.now, departure_->hold_until) - host_.now);
    }
    leader.handover.reset();
    let_go(reason);
}

// Ends the wait for the heir, and answers the operator. `claimant` is the new leader, or `nobody` if the heir's time is
// up. An heir that has not won is passed over for a while, so that the same hand-over does not fail again at
// once (11.9).
void Election::end_departure(NodeId claimant, const std::string& worker, Incarnation life) {
    const Departure departed = *std::exchange(departure_, std::nullopt);
    if (departed.heir != nobody) {
        const bool is_by_itself = departed.reason == Reason::preempted || departed.is_after_stepping_down;
        // A shard (one part of split work) has moved to a worker. The voters judge failing workers by their age, so
        // this move starts no wait (22.5).
        const bool is_spread = host_.means_workers(claimant) && service_.shards() != 0;
        if (claimant != departed.heir) {
            // An heir is not blamed if the leader went for lack of a session. No work was stopped for that heir, and it
            // may have won and finished too quickly for this node to hear of it (17.10).
            if (departed.reason != Reason::session_ended) others_.pause_longer_for(context(), departed.heir);
        } else if (is_by_itself && !is_spread) {
            // The heir has preempted this node, or has replaced a leader that had stepped down before. If it fails and
            // comes back soon, it must wait before it preempts again, or a flapping node would move the leadership each
            // time. Any other successful hand-over ends the heir's waits (11.9, 11.14).
            others_.wait_longer_for(context(), departed.heir);
        } else {
            others_.end_wait_for(departed.heir);
        }
    }
    const bool is_heir = claimant == departed.heir && life == departed.requester.named_life;
    const bool as_asked = is_heir || (claimant != nobody && departed.reason != Reason::transfer);
    if (claimant == nobody) {
        // No successor has won, so a node that has stepped down may lead again at once (11.16).
        stepped_down_until_ = long_ago;
        answer(context(), departed.requester, false, "unable", with_kill(*this, "the chosen node did not win"));
    } else {
        answer(context(), departed.requester, as_asked, as_asked ? "" : "unable",
               with_kill(*this, (worker.empty() ? host_.name_of(claimant) : worker) + " leads"));
    }
}

void Election::forward_transfer(NodeId target, Duration hold, std::uint64_t command, Incarnation target_life) {
    const NodeId leader = known_leader().node;
    if (leader == nobody || leader == host_.self.node) {
        answer(context(), {.command = command}, false, "unknown_leader",
               "this node knows no leader to pass the command to");
        return;
    }
    // The leader first asks its heir and waits for its last deadline, and only then gives its process the time to stop.
    // So this node waits two leases longer than that time for the answer.
    forwarded_.forward(context(), leader, target, hold, command, handover_time() + 2 * host_.params().lease,
                       target_life);
}

void Election::on_response(const Response& response) {
    leader_view_.on_response(response);
    forwarded_.on_response(context(), response);
}

}  // namespace bellwether::protocol
