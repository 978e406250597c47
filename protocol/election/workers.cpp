// Where workers enter an election: what a voter hears of them, and what a worker does differently from a node.
// docs/internals/rules.md, "Workers". worker_advice chooses a worker, and claim_relay tells which one leads. The vote
// itself is judged as any other, in voter.cpp.
#include <algorithm>

#include "protocol/election/claim_relay.hpp"
#include "protocol/election/election.hpp"
#include "protocol/election/worker_advice.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

Adviser Election::adviser() {
    return {context(), {voter_, others_, takes_sessions(), leader_view_.highest_claim()}, named_, relayed_};
}

// --- On a voter that serves workers ---

void Election::hear_worker(const Life& life, const ElectionView& view) {
    const Heartbeat& news = life.peer.last;
    highest_term_ = std::max(highest_term_, view.term);
    // A worker lists a lock for a while after its release. That must not keep the name from being forgotten (13.4).
    const bool is_left_over = view.stands == Stands::none && view.eligible == Eligible::no && voter_.is_free() &&
                              service_.service() == Service::no;
    if (!is_left_over) last_event_ = host_.now;
    voter_.hear_letting_go(context(), news, view);
    if (view.stands == Stands::leading) {
        yield_to(worker_id, view.stands, view.term, view.priority);
        voter_.hear_claim(context(), news, view);
        voter_.catch_up_with(host_, life.peer.instance(), view.term);
    } else if (view.stands == Stands::campaigning) {
        voter_.hear_candidacy(context(), news);
    }
    const WorkerNews heard = ClaimRelay{relayed_, claimant_}.hear(life, view, voter_.shown_support(host_));
    if (heard == WorkerNews::letting_go) {
        hear_departure_of_worker(life, view);
    } else if (heard != WorkerNews::none) {
        if (heard == WorkerNews::new_claim) note_claim_of_worker(claim_of(view), life.name, news.incarnation);
        inherit_hold(view);
        service_.hear(view, true, true);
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

// A service has not failed if the last worker that runs it is shut down.
void Election::hear_departure_of_worker(const Life& life, const ElectionView& view) {
    leader_view_.pauses().hear_letting_go(term_of(relayed_.token), view.reason, relayed_.ran_on);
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

// 21.16. Only a worker that follows an order chooses its successor.
void Election::hear_heir_of_worker(const ElectionView& view) {
    if (view.reason != Reason::transfer || view.heir == nobody) return;
    if (host_.means_workers(view.heir)) {
        heir_wait_until_ = adviser().expect(view.remarks.workers.heir, view.hold_ms * 1ms);
        return;
    }
    heir_wait_until_ = host_.now + host_.params().time_to_relay();
    if (view.heir == host_.self.node) {
        successor_.nominate({.leader = worker_id, .reason = view.reason, .hold = view.hold_ms * 1ms});
    } else {
        decide(
            {.rule = Rule::heir_wait, .peer = worker_id, .span = host_.params().time_to_relay(), .other = view.heir});
    }
    // The heir's request was faster than this heartbeat.
    if (const auto early = voter_.take_early_question(view.heir, others_)) on_request(early->request, early->route);
}

// --- On every node ---

// In each step, before the rules that choose a leader. To those, all workers that wait are one more node (21.14).
void Election::look_at_workers() {
    if (host_.reception != nullptr) {
        ClaimRelay{relayed_, claimant_}.drop_if_old(voter_.shown_support(host_), leader_view_.highest_claim());
        adviser().note_ready_worker(host_.shown_as(eligible()));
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
    adviser().advise({.eligible = host_.shown_as(eligible()), .rank = rank(), .heir_wait_until = heir_wait_until_},
                     has_shown_free);
}

void Election::hear_relay(const ElectionView& view, const ElectionView& before) {
    const WorkerRemarks& said = view.remarks.workers;
    if (relays_claim(view)) last_event_ = host_.now;
    const bool is_called = host_.is_worker() && said.advised == host_.self.incarnation && view != before;
    if (is_called) host_.publish_within(host_.params().publish_patience());  // The answers tell which voters are free.
    const WorkerNews heard = relayed_news(host_, view, before);
    if (heard == WorkerNews::letting_go) {
        leader_view_.pauses().hear_letting_go(term_of(said.token), said.reason, said.ran_on);
        // A worker that waits gets few answers, so it may hear of a brief leader only when that one has let go.
        if (term_of(said.token) > term_of(leader_view_.highest_claim())) note_leader();
        leader_view_.note_claim(said.token);
        if (term_of(said.token) != term_of(leader_view_.highest_claim())) return;
        leader_view_.note_parting(said.reason);
        // 21.16, for a node that does not hear that worker itself.
        const bool has_successor =
            said.reason == Reason::transfer && relayed_.token != said.token && !host_.is_worker();
        if (has_successor) heir_wait_until_ = host_.now + host_.params().time_to_relay();
    } else if (heard == WorkerNews::new_claim) {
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
    const Duration patience = is_last_resort() ? patience_of_last_resort(host_.params()) : Duration{};
    const Duration for_plan = own_count() != 0 ? wait_for_first_voter(host_, others_) : Duration{};
    return std::max(heir_wait_until_, *may_since_ + patience + for_plan);
}

void Election::campaign_as_advised(Reason reason) {
    const AdvisedCampaign advised = advised_campaign(host_, others_, reason);
    hold_until_ = long_ago;
    campaign(false, advised.reason, advised.hold);
}

}  // namespace bellwether::protocol
