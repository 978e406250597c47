// A transfer from or to a worker: how the named successor gets the election, and its hold.
// docs/internals/rules.md 21.16 and 21.17.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/election/worker_advice.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

// The worker whose claim this voter has relayed has let go. Only one that follows an order chooses its successor.
void Election::hear_heir_of_worker(const ElectionView& view) {
    if (view.reason != Reason::transfer || view.heir == nobody) return;
    if (host_.means_workers(view.heir)) {
        heir_wait_until_ = adviser().expect(view.remarks.workers.heir, view.hold_ms * 1ms);
        return;
    }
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

// 17.8, by the word of the worker that leads, if this node hears it.
Duration Election::handover_time_of_worker() const {
    const Life* life = host_.reception == nullptr ? nullptr : host_.reception->find(known_leader().life);
    const ElectionView* view = life == nullptr ? nullptr : find_view(life->peer.last, name_);
    return std::max<Duration>(settings_.handover_timeout, view == nullptr ? 0s : view->remarks.handover_s * 1s);
}

}  // namespace bellwether::protocol
