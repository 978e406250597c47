// What this node reports about one election: announcements to local processes, remarks (flags) in its heartbeats, and
// the status for operators.
//
// A session is a local process that wants to lead. A worker is a host that may lead, but has no vote and no disk.
// Numbers in brackets are rules of docs/internals/rules.md.
#include <algorithm>
#include <functional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/election/claim_relay.hpp"
#include "protocol/election/election.hpp"
#include "protocol/election/holding.hpp"
#include "protocol/election/worker_advice.hpp"
#include "protocol/host/identity.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

// The voters that do not support the present leader because an operator has paused its work. A voter with a pause keeps
// supporting a leader, but does not begin to. These voters did not support the leader when they got the pause, or have
// restarted since (24.2).
std::vector<NodeId> withholding_voters(const Host& host, const Others& others, const ElectionStatus& election) {
    std::vector<NodeId> voters = election.leader == nobody ? std::vector<NodeId>{} : host.listed_voters();
    std::erase_if(voters, [&](NodeId voter) {
        if (voter == host.self.node)
            return election.bound_to != nobody || !holds_for(host.pause_of(election.name), election.shards);
        const OtherNode* node = others.find(voter);
        return node == nullptr || node->view.supports.node != nobody ||
               !holds_for(node->view.remarks.paused, election.shards);
    });
    return voters;
}

}  // namespace

KnownLeader Election::known_leader() const {
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        KnownLeader own{host_.self.node, leader->token(), leader->reason, own_metadata_version()};
        if (host_.is_worker()) {
            own.worker = host_.setup.own().name;
            own.life = host_.self.incarnation;
        }
        return own;
    }
    KnownLeader node = leader_view_.heard_of(host_, others_);
    KnownLeader worker = leading_worker(host_, others_, relayed_, claimant_, leader_view_.highest_claim());
    return worker.token > node.token ? std::move(worker) : std::move(node);
}

std::string Election::name_of(const KnownLeader& leader) const {
    return leader.worker.empty() ? host_.name_of(leader.node) : leader.worker;
}

// The version of the metadata that this node publishes. A leader publishes that of the session which was granted its
// token, so that a token never appears with another session's metadata. Before a win, the session that would lead
// provides it. If the session has none, the node's own metadata counts (17.12).
std::uint32_t Election::own_metadata_version() const {
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        return leader->metadata.empty() ? host_.own_metadata_version() : leader->metadata_version;
    }
    const Session* speaker = takes_sessions() ? sessions_.speaker() : nullptr;
    return speaker == nullptr || speaker->metadata.empty() ? host_.own_metadata_version() : speaker->metadata_version;
}

const std::vector<std::uint8_t>* Election::own_metadata(std::uint32_t version) const {
    const auto* leader = std::get_if<Leader>(&role_);
    if (leader != nullptr && !leader->metadata.empty() && leader->metadata_version == version) return &leader->metadata;
    const Session* speaker = takes_sessions() ? sessions_.speaker() : nullptr;
    if (speaker != nullptr && !speaker->metadata.empty() && speaker->metadata_version == version) {
        return &speaker->metadata;
    }
    return host_.configured_metadata(host_.self.node, version);
}

// Tells local processes which node leads: at each change, and again after `announcement_interval()`.
void Election::announce() {
    const KnownLeader known = known_leader();
    if (takes_sessions() && service_.shards() == 0) note_use_as_lock(known);
    const bool is_work_paused = is_paused();
    leader_view_.pauses().see(host_, others_, known, is_work_paused);
    const auto is_wanted = [&] {
        return (!sessions_.empty() && !lock_awaits_undrain()) || has_applicants(context()) ||
               others_.is_any_waiting(host_);
    };
    leader_view_.note_lack(host_.now, known.node == nobody && !is_work_paused && is_wanted());
    LeaderView::Own own{.role = role_name(), .term = voter_.term()};
    if (const auto* candidate = std::get_if<Candidate>(&role_)) {
        own.term = candidate->term;
    } else if (known.token != Token{}) {
        own.term = term_of(known.token);
    }
    if (known.source() == host_.self.node) {
        own.metadata = is_leading() ? own_metadata(known.metadata_version) : metadata_of_worker(known.metadata_version);
    }
    std::optional<Announcement> said = leader_view_.next(context(), known, own, announcement_interval());
    if (!said) {
        return;
    }
    if (auto* leader = std::get_if<Leader>(&role_)) {
        // The leader announces a new deadline only if a local program subscribes, no hand-over waits for the last
        // deadline, and, where sessions lead, one of them acts. A needless deadline would only delay the next
        // hand-over (10.2, 11.3).
        const bool is_expiring = leader->handover && leader->handover->phase == HandOver::Phase::expiring;
        const Holder* holder = sessions_.holder();
        const bool acts = !takes_sessions() || (holder != nullptr && works_on(*holder, *leader));
        const Time horizon = host_.now + 3 * host_.params().heartbeat;
        if (has_listeners_ && !is_expiring && acts) {
            // A deadline never lies beyond the lease, or a process could act beside the next leader. Nor does the
            // remembered deadline move back when a worker's heartbeat interval shrinks, because a process may still go
            // by the longer one (10.2).
            leader->valid_until = std::min(lease_until(), std::max(leader->valid_until, horizon));
            leader->is_hidden = false;
            leader->shown_until.reset();
        }
        if (leader->valid_until > host_.now && !leader->is_hidden && has_listeners_) {
            said->valid_until = std::min(leader->valid_until, horizon);
        }
    }
    leader_view_.announce(context(), std::move(*said), service_.shards(), is_work_paused,
                          known.node == nobody ? unheard_leader(host_, others_) : UnheardLeader{}, lock_.was_lock());
}

// The first thing that keeps this node from leading, as a sentence for people.
std::string Election::hindrance() const {
    const NodeId leader = known_leader().node;
    if (is_leading()) {
        return "";
    }
    switch (eligibility().obstacle) {
        case Obstacle::observer: return host_.is_worker() ? "only voters lead this election" : "it is an observer";
        case Obstacle::witness: return "its priority is 0: it votes and never leads";
        case Obstacle::no_session: return "no process here is a candidate in this election";
        case Obstacle::leaving: return "it is leaving";
        case Obstacle::drained: {
            const bool is_last = leader == nobody && !others_.is_any_eligible(host_);
            return "it is drained" +
                   (host_.stays_drained() ? " until `bellwether undrain`" : for_more(host_.drained_until - host_.now)) +
                   (is_last ? ", and no other connected node may lead" : "");
        }
        case Obstacle::unfit: return "its check " + words(condition());
        case Obstacle::stepped_down: return "it stepped down and stays out" + for_more(stepped_down_until_ - host_.now);
        case Obstacle::quarantine:
            return "it has just started, and does not vote" + for_more(host_.recovery.quarantine_until() - host_.now);
        case Obstacle::new_state: return "it has no stored state, and must hear more voters before it votes";
        case Obstacle::no_quorum: return "it reaches no majority of the voters";
        case Obstacle::cool_down:
            return "it has lost " + std::to_string(backoff_.failures()) + " elections in a row, and waits" +
                   for_more(backoff_.cools_down_until() - host_.now);
        case Obstacle::not_listed:
            return "it is not among the voters of the mesh yet: it is added when a majority of them has a file with it";
        case Obstacle::to_leave_voters: return "it is to leave the voters of the mesh";
        case Obstacle::other_count: return "this name is led with another count of shards";
        case Obstacle::paused: return "it is paused: `bellwether resume` on a voter ends that";
        case Obstacle::other_mesh: return stands_aside_text;
        case Obstacle::nothing_to_change:
        case Obstacle::none: break;
    }
    if (host_.cannot_win()) return "its disk does not write, or no majority answers at the vote ports";
    if (leader != nobody) {
        return name_of(known_leader()) + " leads";
    }
    if (const NodeId unheard = unheard_leader(host_, others_).node; unheard != nobody) {
        return "other voters support " + host_.name_of(unheard) + ", which it does not hear";
    }
    if (departure_ && departure_->heir != nobody) {
        return "it has handed over to " + host_.name_of(departure_->heir);
    }
    if (const auto& binding = voter_.binding()) {
        return binding->to == host_.self ? "its campaign is under way"
                                         : "it waits for the lease of " + host_.name_of(binding->to.node) + " to end";
    }
    if (rehearsal_.is_under_way()) {
        return "it has failed to win, and asks whether a majority of the voters would vote for it now";
    }
    const bool is_quorum_free = host_.quorum.reached([&](NodeId voter) { return shows_free(voter); });
    if (host_.is_worker() && is_quorum_free) return "the voters have not chosen this worker";
    return is_quorum_free ? "it lets a better-ranked node go first"
                          : "too many voters still wait for the last lease to end";
}

// The nodes that could lead, for the status. The eligible ones come first, then those that will soon be eligible, and
// then those that lead only if no other node does.
std::vector<NodeId> Election::candidates(Time now) const {
    std::vector<std::pair<Eligible, Rank>> all = others_.candidates(host_, !takes_sessions(), now);
    if (eligibility(/*as_last_resort=*/true).eligible != Eligible::no) {
        all.emplace_back(eligible(), rank());
    }
    std::ranges::sort(all, std::greater<>{});
    return all | std::views::values | std::views::transform(&Rank::node) | std::ranges::to<std::vector>();
}

bool Election::keeps_service_from_its_name() const {
    return service_.shards() != 0 && sessions_.has_waiting_service_without_shards() && known_leader().node != nobody;
}

// Whether the work is a service that is meant to run. That is forgotten after an idle hour without a session, even in a
// configured election, which itself is never forgotten. Otherwise the status would report a removed service as missing
// for ever (16.5).
Service Election::service() const {
    return sessions_.empty() && host_.now >= forgotten_from() ? Service::no : service_.service();
}

// Whether only locks wait here, and only because an operator has drained this host. Such a wait is a part of planned
// maintenance, so no host shall report a missing leader. Maintenance also restarts the daemon, so a majority that is
// still starting is enough (19.17).
bool Election::lock_awaits_undrain() const {
    if (!is_drained() || !sessions_.has_only_waiting_locks() || sessions_.failing() != nullptr) return false;
    if (settings_.required || service() != Service::no || rank().priority == Priority{}) return false;
    return host_.quorum_linked_soon();
}

Remarks Election::remarks() const {
    const Session* first = sessions_.front() != nullptr ? sessions_.front() : sessions_.first_waiting();
    Remarks own{.fallen_from = tokens_.fallen_from(host_, others_),
                .job_stopped = sessions_.was_stopped(),
                .service = service(),
                .shards = service_.shards(),
                .stands_back = first != nullptr && first->stands_back,
                .killed_after_ms = static_cast<std::uint32_t>(killed_after() / 1ms),
                .overrun = overrun(),
                .workers = relayed_,
                .paused = host_.pause_of(name_),
                .keeps_failing = first != nullptr && sessions_.repeated_failure() != Token{},
                .holds_lock = sessions_.were_last_for_lock() && (is_leading() || !sessions_.empty()),
                .has_next_call = sessions_.holds_lock() && sessions_.first_waiting() != nullptr};
    // A voter that supports a worker repeats whether that worker holds a lock, because the other nodes may hear the
    // worker later or never.
    if (const ElectionView* of_worker = is_bound_to(worker_id) && own.shards == 0 ? view_of_other_leader() : nullptr)
        own.holds_lock = of_worker->remarks.holds_lock;
    if (is_leading() && handover_time() > settings_.handover_timeout) {
        own.handover_s = static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(handover_time()).count());
    }
    if (!is_leading() && rival_count()) {
        own.shards = sessions_.front()->shards;
        own.waits_for_count = true;
    } else if (sessions_.failing() != nullptr) {
        own.hindered = Hindered::by_check;
    } else if (sessions_.front() != nullptr && shown_.eligible == Eligible::no && !lock_awaits_undrain()) {
        own.hindered = Hindered::by_node;
    }
    const NodeId best = is_leading() && others_.end_of_waits(host_.now) != never ? challenger() : nobody;
    if (best != nobody && others_.has_to_wait(best, host_.now)) {
        const auto wait = std::chrono::ceil<std::chrono::seconds>(others_.find(best)->waits_until() - host_.now);
        own.waiting = best;
        own.wait_s = static_cast<std::uint32_t>(wait.count());
    }
    return own;
}

// Adds to the status the remarks of this node, and those of each node that it hears.
void Election::add_remarks(ElectionStatus& status, Time now) const {
    const auto add = [&](NodeId node, const Remarks& said) {
        if (said.fallen_from > std::max(status.token, status.fallen_from)) status.fallen_from = said.fallen_from;
        if (said.stands_back) status.standing_back.push_back(node);
        // An observer (a node that neither votes nor leads) gets the record of a pause only after some seconds, so it
        // also believes the remarks of other nodes.
        status.is_paused |= !host_.is_voter && !host_.is_worker() && holds_for(said.paused, status.shards);
        if (node != status.leader) return;
        status.waiting_node = said.waiting;
        status.preemption_wait = said.wait_s * 1s;
    };
    add(host_.self.node, remarks());
    for (const auto& [id, node] : others_.all()) {
        if (host_.liveness.hears({id, node.incarnation}, now)) add(id, node.view.remarks);
    }
}

bool Election::is_held_as_lock(const KnownLeader& leader) const {
    if (is_leading()) return sessions_.were_last_for_lock();
    const auto says_lock = [](const ElectionView* view) { return view != nullptr && view->remarks.holds_lock; };
    const OtherNode* teller = others_.find(leader.told_by);
    return says_lock(view_of_other_leader()) || (teller != nullptr && says_lock(&teller->view));
}

// A holder may let go before this node has heard of its win.
void Election::note_use_as_lock(const KnownLeader& leader) {
    const auto wants_lock = [](const auto& other) { return other.second.view.remarks.holds_lock; };
    if (leader.node != nobody) return lock_.see_leader(host_, leader.token, is_held_as_lock(leader));
    if (shown_.remarks.holds_lock || std::ranges::any_of(others_.all(), wants_lock)) lock_.see_call();
}

// A voter that supports a worker repeats `holds_lock` for it, so there only its candidacy shows a call of its own.
std::vector<std::string> Election::hosts_waiting_for_lock(const KnownLeader& leader, Time now) const {
    const auto waits = [](const ElectionView& view) {
        if (view.stands == Stands::leading) return view.remarks.has_next_call;
        if (view.supports.node == worker_id)
            return view.eligible != Eligible::no || view.remarks.hindered != Hindered::no;
        return view.remarks.holds_lock;
    };
    std::vector<std::string> hosts;
    if (sessions_.first_waiting() != nullptr) hosts.push_back(host_.setup.own().name);
    for (const auto& [id, node] : others_.all()) {
        if (host_.liveness.hears({id, node.incarnation}, now) && waits(node.view)) hosts.push_back(host_.name_of(id));
    }
    if (host_.serves_workers()) {
        for (const Applicant& worker : host_.reception->queue(name_)) {
            const Life& life = *host_.reception->find(worker.life);
            const ElectionView* view = find_view(life.peer.last, name_);
            const bool holds = worker.life == leader.life && view != nullptr && !view->remarks.has_next_call;
            if (worker.is_heard && !holds) hosts.push_back(life.name);
        }
    }
    std::ranges::sort(hosts);
    return hosts;
}

ElectionStatus Election::status(Time now) const {
    const KnownLeader known = known_leader();
    ElectionStatus status{.name = name_,
                          .role = role_name(),
                          .term = voter_.term(),
                          .leader = known.node,
                          .token = known.token,
                          .reason = known.node == nobody ? leader_view_.why_no_leader() : known.reason,
                          .eligible = eligible(),
                          .hindrance = hindrance(),
                          .priority = rank().priority,
                          .condition = condition(),
                          .candidate = settings_.candidate,
                          .preempts = settings_.preempt,
                          .handover_timeout = settings_.handover_timeout,
                          .candidates = candidates(now),
                          .failures = backoff_.failures(),
                          .campaigns = campaigns_,
                          .wins = wins_,
                          .leader_changes = leader_view_.leader_changes()};
    const auto left = [&](Time until) { return until > now ? until - now : Duration{}; };
    if (const auto* leader = std::get_if<Leader>(&role_)) {
        status.lease_left = left(lease_until());
        status.heir = leader->handover ? leader->handover->heir : nobody;
        status.challenger = challenger();
        if (status.challenger != nobody) {
            status.challenger_wait = left(std::max(hold_until_, others_.find(status.challenger)->waits_until()));
        }
    }
    if (known.node == nobody) {
        UnheardLeader unheard = unheard_leader(host_, others_);
        status.unheard_leader = unheard.node;
        status.supporters = std::move(unheard.supporters);
    }
    status.is_lock = is_held_as_lock(known);
    status.was_lock = lock_.was_lock();
    if (status.is_lock) {
        status.held_for = now - lock_.holder_known_since();
        status.may_be_older = !is_leading() && lock_.was_out_of_touch();
    }
    if (status.is_lock || status.was_lock) status.waiting = hosts_waiting_for_lock(known, now);
    status.without_leader_for = leader_view_.without_leader_for(now);
    status.lock_awaits_undrain = lock_awaits_undrain();
    status.sessions = sessions_.size();
    if (const Holder* holder = sessions_.holder()) {
        status.session = holder->session.id;
        status.holder_pid = holder->session.pid;
        status.revoking = holder->stop_by != never || holder->end != SessionEnd::none;
        if (holder->end != SessionEnd::none) status.lost_session_left = left(holder->valid_until);
    }
    if (const auto& binding = voter_.binding()) {
        status.bound_to = binding->to.node;
        status.bound_left = binding->to == host_.self ? Duration{} : left(host_.promised_until(binding->to));
    }
    status.hold_left = left(hold_until_);
    status.stays_out = left(stepped_down_until_);
    status.cooldown_left = left(backoff_.cools_down_until());
    status.required = settings_.required;
    status.is_declared = declared_;
    status.timeout_follows_grace = settings_.timeout_follows_grace;
    status.handover_time = handover_time();
    status.service = service();
    status.shards = service_.shards();
    status.ready_workers = ready_workers(context(), others_, takes_sessions(), known.node != nobody);
    status.was_on_worker = host_.means_workers(leader_view_.last_leader());
    status.is_paused = is_paused();
    status.waits_for_count = remarks().waits_for_count;
    if (const Session* failing = sessions_.failing()) status.job_condition = failing->condition;
    add_remarks(status, now);
    if (status.is_paused) {  // No host may lead paused work, so the status lists no candidates.
        status.candidates.clear();
        status.ready_workers = 0;
        status.withholding = withholding_voters(host_, others_, status);
    }
    status.is_resuming = leader_view_.pauses().is_resuming(host_, now);
    return status;
}

}  // namespace bellwether::protocol
