// Workers are hosts that may lead but have no vote, and only voters hear them. So a voter relays in its own heartbeats
// the claim ("I lead") of the worker that it supports, and later that the worker has let go (stepped down). A life is
// one incarnation of a worker (docs/internals/rules.md, 21.11).
#include "protocol/election/claim_relay.hpp"

#include <algorithm>

#include "protocol/workers/names.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

WorkerNews ClaimRelay::hear(const Life& life, const ElectionView& view, Instance shown_support) {
    if (view.stands != Stands::leading) {
        if (claimant_ != life.peer.last.incarnation || said_.has_let_go) return WorkerNews::none;
        said_.has_let_go = true;
        said_.ran_on = view.remarks.overrun == Overrun::ran_on;
        said_.reason = view.reason;
        return WorkerNews::letting_go;
    }
    if (shown_support != life.peer.instance()) return WorkerNews::none;
    const bool is_new = claim_of(view) != said_.token;
    claimant_ = life.peer.last.incarnation;
    said_.token = claim_of(view);
    said_.name = life.name;
    said_.reason = view.reason;
    said_.metadata_version = view.metadata_version;
    said_.shards = view.remarks.shards;
    said_.has_let_go = said_.ran_on = false;
    return is_new ? WorkerNews::new_claim : WorkerNews::same_claim;
}

// Ends a relay that is out of date. A claim is relayed only while this voter's heartbeat shows its support for the
// worker, because only that field tells the other nodes which life leads. A letting go is relayed until a later term
// has a leader.
void ClaimRelay::drop_if_old(Instance shown_support, Token highest_claim) {
    const bool is_old = said_.has_let_go ? term_of(said_.token) < term_of(highest_claim)
                                         : shown_support != Instance{worker_id, claimant_};
    if (!is_old) return;
    said_ = {.ready = said_.ready, .advised = said_.advised};
    claimant_ = {};
}

WorkerNews relayed_news(const Host& host, const ElectionView& view, const ElectionView& before) {
    const WorkerRemarks& said = view.remarks.workers;
    const bool has_changed =
        said.token != before.remarks.workers.token || said.has_let_go != before.remarks.workers.has_let_go;
    if (said.token == Token{} || !has_changed || !host.means_workers(worker_id)) return WorkerNews::none;
    if (said.has_let_go) return WorkerNews::letting_go;
    return view.supports == host.self ? WorkerNews::none : WorkerNews::new_claim;
}

// The worker with the highest relayed claim. If one voter has heard that worker let go, the worker no longer counts,
// because the voters that still relay its claim are only behind.
KnownLeader leading_worker(const Host& host, const Others& others, const WorkerRemarks& own, Incarnation claimant,
                           Token highest_claim) {
    KnownLeader best;
    Term given_up{};
    const auto consider = [&](NodeId voter, const WorkerRemarks& said, Instance life) {
        if (said.has_let_go) given_up = std::max(given_up, term_of(said.token));
        if (said.has_let_go || said.token <= best.token || life == host.self) return;
        best = {worker_id, said.token, said.reason, said.metadata_version, said.name, life.incarnation, voter};
    };
    consider(host.self.node, own, {worker_id, claimant});
    for (const auto& [id, node] : others.all()) {
        const WorkerRemarks& said = node.view.remarks.workers;
        if (said.token != Token{} && host.liveness.hears({id, node.incarnation}, host.now)) {
            consider(id, said, node.view.supports);
        }
    }
    if (best.node == nobody || best.token < highest_claim || term_of(best.token) <= given_up) return {};
    const bool has_namesake = std::ranges::contains(host.setup.members, best.worker, &Member::name);
    if (has_namesake) best.worker = with_suffix(best.worker, best.life);
    return host.means_workers(worker_id) ? best : KnownLeader{};
}

}  // namespace bellwether::protocol
