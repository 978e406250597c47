// Leading: the lease, deposition, preemption. docs/internals/protocol.md 9 and 10; rules.md 10 and 12.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/election/holding.hpp"
#include "protocol/election/worker_advice.hpp"

namespace bellwether::protocol {

Time Election::lease_until() const {
    // While the election sleeps and every linked voter supports this leader, the acks of the links are its lease.
    if (sleep_.is_lease_shared) return host_.quorum_linked_until();
    const auto* leader = std::get_if<Leader>(&role_);
    return leader == nullptr ? long_ago : leader->lease.until(host_.quorum, host_.self.node, host_.now);
}

void Election::check_lease() {
    auto* leader = std::get_if<Leader>(&role_);
    if (leader == nullptr) {
        return;
    }
    const Time until = lease_until();
    if (host_.now < until) {
        return;
    }
    decide({.rule = Rule::lease_lost, .term = leader->term, .span = host_.now - until});
    const bool soon_after_winning = host_.now < steady_from(*leader);
    // Work that outlasts its early stop still ends for the outage (17.14), but it may run on (24.10).
    const bool is_outage = leader->handover && leader->handover->reason == Reason::no_quorum;
    if (is_outage) sessions_.note_kill(killed_after(), Overrun::ran_on);
    voter_.note_lost_lease(host_, until);
    let_go(is_outage ? Reason::no_quorum : Reason::lease_lost);
    if (soon_after_winning) {
        backoff_.fail(context());
    }
}

Held Election::held() const {
    const auto& leader = std::get<Leader>(role_);
    return {name_, leader.term, leader.token(), lease_until()};
}

// A higher term does not depose a leader; a higher claim does, at once: it proves that the lease is gone. If the own
// clock disagrees, a clock is out of its bound.
void Election::depose(NodeId claimant, Term term) {
    const Duration left = lease_until() - host_.now;
    const Term own = std::get<Leader>(role_).term;
    if (left > Duration{}) {
        ++host_.clock_alarms;
        decide({.rule = Rule::clock_broken, .peer = claimant, .term = term, .other_term = own, .span = left});
    } else {
        decide({.rule = Rule::deposed, .peer = claimant, .term = term, .other_term = own});
    }
    let_go(Reason::lease_lost);
}

bool Election::leads_without_handover() const {
    const auto* leader = std::get_if<Leader>(&role_);
    return leader != nullptr && !leader->handover;
}

// The node that takes over if this leader must go.
NodeId Election::relief() const {
    const NodeId heir = others_.best_heir_without_wait(host_);
    if (heir == nobody) return nobody;
    const bool has_same_list =
        host_.means_workers(heir) || host_.is_same_membership(host_.liveness.find(heir)->last.membership);
    return has_same_list && !others_.is_paused(heir, host_.now) ? heir : nobody;
}

bool Election::needs_heir() const { return leads_without_handover() && !runs_job() && !sessions_.is_lock_in_front(); }

bool Election::lacks_heir() const { return needs_heir() && relief() == nobody; }

void Election::drive_leading(Leader& leader) {
    if (host_.now >= steady_from(leader)) {
        backoff_.clear_failures();
    }
    if (holding().stop_in_outage()) {
        if (leader.handover) {
            answer(context(), leader.handover->requester, false, "unable", "no majority answers, so the work stops");
        }
        leader.handover = HandOver{.reason = Reason::no_quorum, .phase = HandOver::Phase::expiring};
    }
    // The release before refuses a reason that it does not know, and this one also stops a scheduled job.
    if (host_.stands_aside() && !leader.handover) {
        leader.handover = HandOver{.reason = Reason::no_quorum, .phase = HandOver::Phase::expiring};
    }
    // A hand-over for lack of a session ends without a word when one stands again, so no further round would follow.
    const bool was_handing_over =
        leader.handover && (leader.handover->reason != Reason::session_ended || !reason_to_let_go().empty());
    if (leader.handover) {
        drive_handover(leader);
    }
    if (takes_sessions() && leads_without_handover() && !has_to_leave() && !host_.stands_aside()) {
        drive_holding(leader);
    }
    const bool waits_for_job = runs_job() && !has_to_leave();  // 19.7
    if (was_handing_over || !leads_without_handover() || waits_for_job) {
        return;
    }
    if (has_to_leave()) {
        hand_over_to_leave(leader);
    } else if (const auto reason = reason_to_make_room()) {
        if (const NodeId heir = relief(); heir != nobody) {
            begin_handover(heir, *reason, std::max(Duration{}, stepped_down_until_ - host_.now), true, {});
        }
    } else if (host_.is_worker() && own_count() != 0 && host_.now >= hold_until_ &&
               is_advised_to_let_go(host_, others_)) {
        begin_handover(worker_id, Reason::preempted, {}, false, {});
    } else {
        consider_preemption();
    }
}

// The node that preempts this leader: the best-ranked eligible linked one, if its priority is strictly higher, and no
// other.
NodeId Election::challenger() const {
    const NodeId best = others_.first_in_line(host_);
    if (!settings_.preempt || best == nobody || !others_.is_able(host_, best)) {
        return nobody;
    }
    const Priority theirs = others_.find(best)->view.priority;
    const bool workers_take_set = host_.means_workers(best) && !host_.is_worker() && own_count() != 0;  // 22.7
    return theirs > rank().priority || (workers_take_set && theirs == rank().priority) ? best : nobody;
}

// The challenger, once it only has to be well for long enough.
NodeId Election::preemptor() const {
    const NodeId best = challenger();
    const bool has_to_wait = best != nobody && (host_.now < hold_until_ || others_.has_to_wait(best, host_.now));
    return has_to_wait ? nobody : best;
}

// The next try here may cost as much time as this one, so the next leader inherits a hold of ten times that. `run`
// stands back by itself (25.8).
bool Election::note_repeated_failure(Token token) {
    if (!sessions_.note_repeated_failure(token)) return false;
    const Holder* holder = sessions_.holder();
    if (holder != nullptr && holder->token == token && holder->session.is_of_package) {
        const Duration hold = std::min<Duration>(10 * (host_.now - holder->granted_at), max_handover_backoff);
        hold_until_ = std::max(hold_until_, host_.now + hold);
    }
    return true;
}

// The other half of the bully rule (12.1): a node of higher priority takes over when it comes back.
void Election::consider_preemption() {
    if (const NodeId best = preemptor(); best != nobody && others_.was_well_long(host_, best)) {
        begin_handover(best, Reason::preempted, {}, false, {});
    }
}

}  // namespace bellwether::protocol
