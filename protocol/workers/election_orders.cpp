// A transfer from or to a worker: how the named successor gets the election, and its hold.
// docs/internals/rules.md 21.16 and 21.17.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

// --- On a node ---

// A leader has let go in favour of this life. Word of a worker passes through the voters, so the wait is long.
void Election::expect_worker(Incarnation life, Duration hold) {
    heir_wait_until_ = host_.now + host_.params().lease / 2;
    named_ = {
        .life = life, .after = leader_view_.highest_claim(), .until = heir_wait_until_, .hold_until = host_.now + hold};
    if (host_.serves_workers() && host_.votes() && named_worker() == Incarnation{})
        heir_wait_until_ = long_ago;  // It is gone.
}

// The worker whose claim this voter has relayed has let go. Only one that follows an order chooses its successor.
void Election::hear_heir_of_worker(const ElectionView& view) {
    if (view.reason != Reason::transfer || view.heir == nobody) return;
    if (host_.means_workers(view.heir)) return expect_worker(view.remarks.workers.heir, view.hold_ms * 1ms);
    heir_wait_until_ = host_.now + host_.params().lease / 2;
    if (view.heir == host_.self.node) {
        successor_.nominate({.leader = worker_id, .reason = view.reason, .hold = view.hold_ms * 1ms});
    } else {
        decide({.rule = Rule::heir_wait, .peer = worker_id, .span = host_.params().lease / 2, .other = view.heir});
    }
    // The heir's request was faster than this heartbeat.
    if (const auto early = voter_.take_early_question(view.heir, others_)) on_request(early->request, early->route);
}

// The next leader inherits it.
void Election::hear_hold_of_worker(const ElectionView& view) {
    if (claim_of(view) != leader_view_.highest_claim()) return;
    hold_until_ = view.hold_ms > 0 ? host_.now + view.hold_ms * 1ms : long_ago;
}

Incarnation Election::named_worker() const {
    if (host_.now >= named_.until || leader_view_.highest_claim() != named_.after) return {};
    if (!host_.serves_workers() || !host_.votes() || !takes_sessions()) return {};
    const Reception::Queue& queue = host_.reception->queue(name_);
    const auto named = std::ranges::find(queue, named_.life, &Applicant::life);
    return named != queue.end() && named->eligible == Eligible::yes ? named_.life : Incarnation{};
}

// While no host leads, a voter shows the hold that the advised worker is to have.
std::uint32_t Election::hold_ms_for_workers() const {
    if (relayed_.advised == Incarnation{} || !voter_.is_free()) return 0;
    const Time until = relayed_.heir == Incarnation{} ? hold_until_ : named_.hold_until;
    if (until <= host_.now) return 0;
    return static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(until - host_.now) / 1ms);
}

// 17.8, by the word of the worker that leads, if this node hears it.
Duration Election::handover_time_of_worker() const {
    const Life* life = host_.reception == nullptr ? nullptr : host_.reception->find(known_leader().life);
    const ElectionView* view = life == nullptr ? nullptr : find_view(life->peer.last, name_);
    return std::max<Duration>(settings_.handover_timeout, view == nullptr ? 0s : view->remarks.handover_s * 1s);
}

// --- On a worker ---

// The voters that advise it know of the hold, and whether an operator has named it.
void Election::campaign_as_advised(Reason reason) {
    Duration hold{};
    bool is_named = false;
    Reason why_named = Reason::transfer;
    for (const auto& [id, node] : others_.all()) {
        if (!host_.liveness.hears({id, node.incarnation}, host_.now)) continue;
        const WorkerRemarks& said = node.view.remarks.workers;
        if (said.advised != host_.self.incarnation) continue;
        hold = std::max<Duration>(hold, node.view.hold_ms * 1ms);
        is_named |= said.heir == host_.self.incarnation;
        if (node.view.heir == worker_id) why_named = node.view.reason;  // This voter has led.
    }
    hold_until_ = long_ago;
    campaign(false, is_named ? why_named : reason, hold);
}

}  // namespace bellwether::protocol
