// Workers in one election: how a voter hears them and advises one, and how every node learns which of them leads.
// docs/internals/rules.md, "Workers". The vote itself is judged as any other, in election/voter.cpp.
#include <algorithm>

#include "protocol/election/election.hpp"
#include "protocol/election/worker_advice.hpp"
#include "protocol/workers/names.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

Adviser Election::adviser() {
    return {context(), {voter_, others_, takes_sessions(), leader_view_.highest_claim()}, named_, relayed_};
}

// --- On a voter that serves workers ---

void Election::hear_worker(const Life& life, const ElectionView& view) {
    const Heartbeat& news = life.peer.last;
    highest_term_ = std::max(highest_term_, view.term);
    last_event_ = host_.now;
    voter_.hear_letting_go(context(), news, view);
    if (view.stands == Stands::leading) {
        yield_to(worker_id, view.stands, view.term, view.priority);
        voter_.hear_claim(context(), news, view);
        voter_.catch_up_with(host_, life.peer.instance(), view.term);
    } else if (view.stands == Stands::campaigning) {
        voter_.hear_candidacy(context(), news);
    }
    if (view.stands == Stands::leading && voter_.shown_support(host_) == life.peer.instance()) {
        relay_claim(life, view);
    } else if (view.stands != Stands::leading && claimant_ == news.incarnation && !relayed_.has_let_go) {
        relay_letting_go(life, view);
    } else if (view.remarks.shards != 0 && known_leader().node == nobody) {
        service_.hear(view, false, false);  // A new set is one row of the status from the start.
    }
}

bool Election::hear_worker_again(const Life& life, const ElectionView& view) const {
    const bool is_bound_to_it = supported() == life.peer.instance();
    switch (view.stands) {
        case Stands::none: return false;
        case Stands::campaigning: voter_.hear_candidacy(context(), life.peer.last); return true;
        case Stands::leading: break;
    }
    if (!is_bound_to_it) return !voter_.is_free();
    return relayed_.token == claim_of(view) && (view.term <= voter_.term() || !host_.votes());
}

// 21.11
void Election::relay_claim(const Life& life, const ElectionView& view) {
    if (claim_of(view) != relayed_.token) note_claim_of_worker(claim_of(view), life.name, life.peer.last.incarnation);
    hear_hold_of_worker(view);
    claimant_ = life.peer.last.incarnation;
    relayed_.token = claim_of(view);
    relayed_.name = life.name;
    relayed_.reason = view.reason;
    relayed_.metadata_version = view.metadata_version;
    relayed_.shards = view.remarks.shards;
    relayed_.has_let_go = false;
    service_.hear(view, true, true);
}

// A service has not failed if the last worker that runs it is shut down.
void Election::relay_letting_go(const Life& life, const ElectionView& view) {
    relayed_.has_let_go = true;
    relayed_.reason = view.reason;
    if (term_of(relayed_.token) < term_of(leader_view_.highest_claim())) return;
    leader_view_.note_parting(view.reason);
    service_.hear(view, false, true);
    hear_heir_of_worker(view);
    const bool is_stopped = life.peer.last.leaving && view.reason != Reason::health;
    if (is_stopped && service_.service() == Service::wanted) service_.note_stop();
    if (const Duration after = view.remarks.killed_after_ms * 1ms; after > Duration{}) {
        decide({.rule = Rule::work_killed,
                .peer = worker_id,
                .term = term_of(relayed_.token),
                .span = after,
                .overrun = view.remarks.overrun,
                .worker = life.name});
    }
}

// A claim is relayed while this voter shows its support, which alone tells the life. A letting go is relayed until
// there is another leader.
void Election::drop_old_relay() {
    const bool is_old = relayed_.has_let_go ? term_of(relayed_.token) < term_of(leader_view_.highest_claim())
                                            : voter_.shown_support(host_) != Instance{worker_id, claimant_};
    if (!is_old) return;
    relayed_ = {.ready = relayed_.ready, .advised = relayed_.advised};
    claimant_ = {};
}

// --- On every node ---

// In each step, before the rules that choose a leader. To those, all workers that wait are one more node (21.14).
void Election::look_at_workers() {
    if (host_.reception != nullptr) {
        drop_old_relay();
        adviser().note_ready_worker(eligible());
    }
    const Priority ready = std::max(relayed_.ready, best_ready_priority(host_, others_, is_leading()));
    const bool has_any = ready > Priority{} || others_.find(worker_id) != nullptr;
    if (has_any && host_.means_workers(worker_id)) others_.note_workers(ready, host_.now);
}

// In each step, after the rules that choose a leader.
void Election::advise_workers() {
    relayed_.heir = departure_ ? departure_->requester.named_life : adviser().named_worker();
    if (host_.reception == nullptr) return;
    const bool has_shown_free = shown_.supports == Instance{} && !shown_.pending;
    adviser().advise({.eligible = eligible(), .rank = rank(), .heir_wait_until = heir_wait_until_}, has_shown_free);
}

void Election::hear_relay(const ElectionView& view, const ElectionView& before) {
    const WorkerRemarks& said = view.remarks.workers;
    if (relays_claim(view)) last_event_ = host_.now;
    const bool is_called = host_.is_worker() && said.advised == host_.self.incarnation && view != before;
    if (is_called) host_.publish_within(host_.params().publish_patience());  // The answers tell which voters are free.
    const bool is_news =
        said.token != before.remarks.workers.token || said.has_let_go != before.remarks.workers.has_let_go;
    if (said.token == Token{} || !is_news || !host_.means_workers(worker_id)) return;
    if (said.has_let_go) {
        leader_view_.note_claim(said.token);
        if (term_of(said.token) != term_of(leader_view_.highest_claim())) return;
        leader_view_.note_parting(said.reason);
        // 21.16, for a node that does not hear that worker itself.
        const bool has_successor =
            said.reason == Reason::transfer && relayed_.token != said.token && !host_.is_worker();
        if (has_successor) heir_wait_until_ = host_.now + host_.params().lease / 2;
    } else if (view.supports != host_.self) {
        yield_to(worker_id, Stands::leading, term_of(said.token), {});
        note_claim_of_worker(said.token, said.name, view.supports.incarnation);
    }
}

void Election::note_claim_of_worker(Token token, const std::string& name, Incarnation life) {
    highest_term_ = std::max(highest_term_, term_of(token));
    if (token < leader_view_.highest_claim()) return;
    leader_view_.note_claim(token);
    note_leader();
    if (departure_) end_departure(worker_id, name, life);
}

// 21.11. One voter that has heard the worker let go outweighs those that have not yet.
KnownLeader Election::leading_worker() const {
    KnownLeader best;
    Term given_up{};
    const auto consider = [&](NodeId voter, const WorkerRemarks& said, Instance life) {
        if (said.has_let_go) given_up = std::max(given_up, term_of(said.token));
        if (said.has_let_go || said.token <= best.token || life == host_.self) return;
        best = {worker_id, said.token, said.reason, said.metadata_version, said.name, life.incarnation, voter};
    };
    consider(host_.self.node, relayed_, {worker_id, claimant_});
    for (const auto& [id, node] : others_.all()) {
        const WorkerRemarks& said = node.view.remarks.workers;
        if (said.token != Token{} && host_.liveness.hears({id, node.incarnation}, host_.now)) {
            consider(id, said, node.view.supports);
        }
    }
    if (best.node == nobody || best.token < leader_view_.highest_claim() || term_of(best.token) <= given_up) return {};
    const bool has_namesake = std::ranges::count(host_.setup.members, best.worker, &Member::name) > 0;
    if (has_namesake) best.worker = with_suffix(best.worker, best.life);
    return host_.means_workers(worker_id) ? best : KnownLeader{};
}

const std::vector<std::uint8_t>* Election::metadata_of_worker(std::uint32_t version) const {
    const Life* life = host_.reception == nullptr ? nullptr : host_.reception->find(claimant_);
    return life == nullptr ? nullptr : life->metadata_of(version);
}

// --- On a worker ---

// Voters choose among the workers, so they have to know of one that would lead as a last resort, too.
ElectionView Election::shown_by_worker() const {
    ElectionView view = shown();
    if (view.eligible == Eligible::no && eligibility(/*as_last_resort=*/true).eligible == Eligible::yes) {
        view.eligible = Eligible::soon;
    }
    if (is_paused()) view.eligible = Eligible::no;
    view.remarks.fallen_from = {};
    view.hold_ms = (view.hold_ms + 999) / 1000 * 1000;  // 21.17
    if (!is_leading() && sessions_.front() != nullptr) view.remarks.shards = own_count();
    return view;
}

bool Election::is_advised() const { return is_advised_to_campaign(host_, others_); }

// The voters have compared the ranks, so it waits for no better host.
Time Election::turn_of_worker() const {
    const Duration patience = is_last_resort() ? leases_before_last_resort * host_.params().lease : Duration{};
    const Duration for_plan = own_count() != 0 ? wait_for_first_voter(host_, others_) : Duration{};
    return std::max(heir_wait_until_, *may_since_ + patience + for_plan);
}

void Election::campaign_as_advised(Reason reason) {
    const AdvisedCampaign advised = advised_campaign(host_, others_, reason);
    hold_until_ = long_ago;
    campaign(false, advised.reason, advised.hold);
}

Token Election::token_of_frozen_session() const {
    const Holder* holder = sessions_.holder();
    return holder != nullptr && holder->end == SessionEnd::silent ? holder->token : Token{};
}

Token Election::token_of_session(SessionId session) const {
    const Holder* holder = sessions_.holder();
    return holder != nullptr && holder->session.id == session ? holder->token : Token{};
}

}  // namespace bellwether::protocol
