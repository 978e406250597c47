// A voter's side of workers: which it admits, what its elections hear of them, and its answers.
// docs/internals/rules.md, "Workers".
#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "protocol/core/lock_waits.hpp"
#include "protocol/core/node.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "protocol/step/ending.hpp"
#include "protocol/workers/limits.hpp"
#include "protocol/workers/own_work.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

// For the log. The history tells of a failed run only when its token is free, which may be a lease later.
void report_news_of(const Life& life, const WorkerHeartbeat& message, Host& host) {
    if (life.is_missed()) host.decide({.rule = Rule::worker_back, .peer = worker_id, .worker = life.name});
    for (const WorkEnd& end : message.ends) {
        if (!is_failure(ending_of(end)) || std::ranges::contains(life.ends, end)) continue;
        const ElectionView* view =
            find_view(message.list_since == Sent{} ? message.heartbeat : life.peer.last, end.election);
        if (view == nullptr || view->stands != Stands::leading) continue;
        host.decide({.election = end.election,
                     .rule = Rule::run_failed,
                     .peer = worker_id,
                     .token = end.token,
                     .worker = life.name,
                     .failure = end});
    }
}

}  // namespace

// The table stays when a new file has no workers, because its promises run on (21.4).
void Node::open_reception() {
    if (!host_.serves_workers() || reception_) return;
    reception_ = std::make_unique<Reception>(host_.now);
    host_.reception = reception_.get();
}

// 21.9: the workers' key is good for these four messages alone.
void Node::receive_from_worker(const Received& received) {
    const auto* heartbeat = std::get_if<WorkerHeartbeat>(&received.message);
    const auto* request = std::get_if<VoteRequest>(&received.message);
    const auto* question = std::get_if<Request>(&received.message);
    if (!host_.serves_workers() || !speaks()) return;
    if (heartbeat != nullptr) {
        hear_worker(*heartbeat, received.route);
    } else if (request != nullptr) {
        on_vote_request_of_worker(*request, received.route);
    } else if (question != nullptr && question->kind == RequestKind::metadata) {
        on_request(*question, received.route);
    } else if (const auto* outcome = std::get_if<Response>(&received.message)) {
        hear_outcome(*outcome, received.route);
    } else {
        ++refused_;
    }
}

// 21.5. A worker that leads must reach every voter, also one that has filled up since its restart.
bool Node::has_room_for(Instance worker) const {
    const auto supports_it = [&](const auto& entry) {
        const Peer& peer = entry.second;
        return host_.now < peer.heard_until &&
               std::ranges::contains(peer.last.elections, worker, &ElectionView::supports);
    };
    return reception_->lives().size() < host_.setup.max_workers ||
           std::ranges::any_of(host_.liveness.peers(), supports_it);
}

// Every heartbeat is answered. An answer without an ack tells the worker to send its list, or to take this voter's.
void Node::hear_worker(const WorkerHeartbeat& message, Route route) {
    const Heartbeat& heartbeat = message.heartbeat;
    const Life* known = reception_->find(heartbeat.incarnation);
    if (known != nullptr && heartbeat.sent <= known->peer.last.sent) return;
    if (!host_.is_of_other_mesh(heartbeat)) host_.recovery.outwait_lease_of(heartbeat, host_.now);
    // A worker cannot know that its voters stand aside. Without their promises, its work ends as in an outage.
    const bool is_believed =
        heartbeat.membership == host_.mark && !host_.is_of_other_mesh(heartbeat) && !host_.stands_aside();
    const bool is_full = known == nullptr && !has_room_for({worker_id, heartbeat.incarnation});
    const bool is_short = message.list_since != Sent{};
    const auto completed = is_short && is_believed ? reception_->complete(message) : std::nullopt;
    const bool has_list = !is_short || completed.has_value();
    reception_->owe_answer({heartbeat.incarnation, route, is_full ? Admission::full : Admission::admitted});
    if (is_full) ++reception_->turned_away;
    if (is_full || !has_list || (known == nullptr && !is_believed)) return;

    if (known == nullptr) {
        host_.decide({.rule = Rule::worker_joined,
                      .peer = worker_id,
                      .have = reception_->lives().size() + 1,
                      .need = host_.setup.max_workers,
                      .worker = message.name});
    } else if (is_believed) {
        report_news_of(*known, completed ? *completed : message, host_);
    }
    const std::set<ElectionName> news =
        reception_->hear(host_.now, completed ? *completed : message, route, is_believed, host_.params());
    const Life& life = *reception_->find(heartbeat.incarnation);
    std::vector<ElectionName> repeated;
    std::ranges::set_difference(life.concerns, news, std::back_inserter(repeated));
    if (!is_believed) {
        for (const ElectionName& name : news) (void)find(name);
        for (const ElectionName& name : repeated) (void)find(name);
        return;
    }
    tell_elections_of(life, {std::from_range, news}, false);
    tell_elections_of(life, repeated, true);
    own_work_->hear_of(host_.now, heartbeat.outages, /*passes_them_on=*/true);
    lock_waits_->hear(host_.now, heartbeat);
}

// A repetition is small, so it must not cost much: it wakes only the elections in which it can change something.
void Node::tell_elections_of(const Life& life, const std::vector<ElectionName>& names, bool is_repeated) {
    static const ElectionView nothing;
    const Heartbeat& news = life.peer.last;
    const auto is_unknown = [&](const ElectionName& name) { return !elections_.contains(name); };
    if (elections_.size() >= max_elections_of_workers && std::ranges::any_of(names, is_unknown)) make_room();
    for (const ElectionName& name : names) {
        const ElectionView* listed = find_view(news, name);
        const ElectionView& view = listed != nullptr ? *listed : nothing;
        const bool is_refused = is_leap(view.term);
        const auto known = elections_.find(name);
        if (is_repeated && is_refused) continue;
        if (is_repeated && known != elections_.end() && known->second.hear_worker_again(life, view)) {
            hear_count_of_worker(view);
            continue;
        }
        const bool is_wanted = view.stands != Stands::none || view.eligible != Eligible::no;
        Election* election = election_for_worker(name, is_wanted && !is_refused);
        if (election != nullptr && !is_refused) {
            hear_count_of_worker(view);
            election->hear_worker(life, view);
        }
        const bool awaits_room = is_wanted && is_unknown(name);
        const bool is_engaged =
            election != nullptr && (view.stands != Stands::none || election->supported() == life.peer.instance());
        reception_->note_concern(news.incarnation, name, awaits_room || is_engaged);
    }
}

// 20.2 and 20.4: while a worker leads a name with one count, no other count of that name is led.
void Node::hear_count_of_worker(const ElectionView& view) {
    if (view.stands != Stands::leading) return;
    const std::uint16_t count = view.remarks.shards;
    if (!host_.shard_counts.hear_claim(view.name, count, host_.now, host_.params().lease)) return;
    watch_whole(view.name, count);
    wake_all();
}

// After the event of a step, and before the elections advise.
void Node::spread_shards() {
    if (reception_->spreads.due() > host_.now) return;
    const bool can_vote = host_.votes() && host_.quorum_linked();
    const Spreads::News news = reception_->spreads.plan(host_.now, can_vote, [&](std::string_view set) {
        const ElectionSettings* table = declared_settings(set);
        return (table != nullptr ? *table : host_.setup.dynamic).preempt_delay;
    });
    for (const ElectionName& shard : news.shards) (void)find(shard);
    for (const auto& [set, age] : news.demanded_ages) {
        host_.decide({.election = set, .rule = Rule::workers_keep_failing, .span = age});
    }
}

// 21.9: workers stand only where sessions do. Null if they may not, or if there is no room.
Election* Node::election_for_worker(const ElectionName& name, bool is_wanted) {
    if (name == voters_election()) return nullptr;
    Election* election = is_wanted && elections_.size() < max_elections_of_workers ? find_or_create(name) : find(name);
    return election != nullptr && election->takes_sessions() ? election : nullptr;
}

// 21.10. The terms of workers are among those that this voter knows, so the bound follows them only slowly.
bool Node::is_leap(Term term) {
    if (term > reception_->term_bound && host_.now >= reception_->term_bound_since + time_for_a_leap) {
        Term known = highest_known_term();
        for (const auto& [name, election] : elections_) known = std::max(known, election.highest_term());
        reception_->term_bound = {known.value + max_term_leap};
        reception_->term_bound_since = host_.now;
    }
    return term > reception_->term_bound;
}

// A voter that does not vote yet may not know the terms, and refuses for that reason.
void Node::on_vote_request_of_worker(const VoteRequest& request, Route route) {
    const Life* life = reception_->find(request.incarnation);
    const bool is_heard = life != nullptr && life->peer.is_last_believed();
    Election* election = is_heard ? election_for_worker(request.election, true) : nullptr;
    if (election == nullptr) return refuse_vote(request, Verdict::not_standing, route);
    if (is_leap(request.term)) {
        return refuse_vote(request, host_.votes() ? Verdict::limit : Verdict::new_state, route);
    }
    watch_whole(request.election, request.shards);
    election->on_request(request, route);
}

// At the beginning of a step, before the elections compare their promises with the clock.
void Node::check_clock_for_workers(Time now) {
    for (const Life& life : reception_->expire(now)) {
        host_.decide({.rule = Rule::worker_gone,
                      .peer = worker_id,
                      .span = now - life.peer.received_at,
                      .worker = life.name,
                      .has_left = life.peer.last.leaving});
        for (const ElectionName& name : life.concerns) (void)find(name);
    }
    const Reception::Silences silences = reception_->note_silences(now);
    for (const Life* life : silences.lives) {
        if (!life->is_missed()) continue;
        host_.decide({.rule = Rule::worker_silent,
                      .peer = worker_id,
                      .span = now - life->peer.received_at,
                      .worker = life->name});
    }
    for (const ElectionName& name : silences.elections) (void)find(name);
}

// 21.3: the voter's heartbeat, with an ack for this one life.
void Node::answer_workers() {
    for (const Reception::Owed& owed : reception_->take_owed()) {
        WorkerAnswer answer{.heartbeat = heartbeat_without_list(), .admission = owed.admission};
        answer.heartbeat.lock_waits = lock_waits_->told_to_workers(host_.now);
        const std::vector<ElectionView>& list = agenda_.shown();
        reception_->list_age.note(list, agenda_.edition(), answer.heartbeat.sent);
        if (const Life* life = reception_->find(owed.life)) {
            answer.trials = reception_->spreads.trials_for(owed.life);
            answer.list_since = reception_->list_age.since_for(host_.self, life->peer.last);
            if (life->peer.is_last_believed()) {
                answer.heartbeat.acks.push_back(
                    {.peer = worker_id, .incarnation = owed.life, .heard = life->peer.heard});
            }
        }
        answer.heartbeat.elections = reception_->list_age.changed_after(answer.list_since);
        host_.send(worker_id, std::move(answer), owed.route);
    }
}

}  // namespace bellwether::protocol
