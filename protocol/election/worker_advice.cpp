// Workers are hosts that may lead but have no vote. They do not hear each other, so each voter advises one of them to
// campaign. A node is a host of the configuration, and a life is one incarnation of a worker. A voter is free while it
// supports no candidate or leader.
//
// Work may be split into a set of shards, each with its own election. Each voter then keeps a plan of which worker
// should own which shard. Numbers in brackets are rules of docs/internals/rules.md.
#include "protocol/election/worker_advice.hpp"

#include <algorithm>

#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

struct NextWorker {
    bool is_in_round{};  // False if each worker has had its turn since a node had one.
    Incarnation life{};
    friend auto operator<=>(const NextWorker&, const NextWorker&) = default;
};

// The worker to advise, normally `best`. But if a worker of the same eligibility and priority wants a lock, these
// workers take turns in rounds, from the highest life to the lowest. Otherwise the best worker would get a busy lock
// every time (19.19).
NextWorker next_in_turn(const Reception::Queue& queue, const Applicant& best, Instance last_turn) {
    bool is_lock = false;
    NextWorker next;
    for (const Applicant& worker : queue) {
        if (worker.is_for_shard) continue;
        if (!worker.is_heard || worker.eligible != best.eligible || worker.priority != best.priority) break;
        is_lock |= worker.is_for_lock;
        next = std::max(next, {last_turn.node != worker_id || worker.life < last_turn.incarnation, worker.life});
    }
    return is_lock ? next : NextWorker{true, best.life};
}

}  // namespace

// --- On a node ---

Time Adviser::expect(Incarnation life, Duration hold) {
    const Host& host = context_.host;
    named_ = {.life = life,
              .after = facts_.highest_claim,
              .until = host.now + host.params().time_to_relay(),
              .hold_until = host.now + hold};
    const bool is_gone = host.serves_workers() && host.votes() && named_worker() == Incarnation{};
    return is_gone ? long_ago : named_.until;
}

Incarnation Adviser::named_worker() const {
    const Host& host = context_.host;
    if (host.now >= named_.until || facts_.highest_claim != named_.after) return {};
    if (!host.serves_workers() || !host.votes() || !facts_.takes_sessions) return {};
    const Reception::Queue& queue = host.reception->queue(context_.election);
    const auto named = std::ranges::find(queue, named_.life, &Applicant::life);
    return named != queue.end() && named->is_heard && named->eligible == Eligible::yes ? named_.life : Incarnation{};
}

// A voter without a vote advises no worker, so it calls none ready. It may know less than the others, and work would
// stop for a worker whom no voter elects (21.14).
void Adviser::note_ready_worker(Eligible own) {
    const Host& host = context_.host;
    const auto could_take_over = [&](const Applicant& worker) {
        return facts_.takes_sessions && host.serves_workers() && host.votes() && worker.is_heard &&
               worker.eligible == Eligible::yes && !worker.stands && !is_bound_to(worker.life);
    };
    const Reception::Queue& queue = host.reception->queue(context_.election);
    const auto best = std::ranges::find_if(queue, could_take_over);
    said_.ready = best == queue.end() || keeps_workers_out(own) ? Priority{} : best->priority;
    const ShardAdvice planned = host.reception->spreads.advice(context_.election);
    if (planned.is_trial && said_.ready > Priority{}) said_.ready = std::max(said_.ready, planned.priority);
}

// Chooses the worker to advise. If this voter is free, it tells that worker at once, so that the election is not
// delayed. The other workers learn the advice from the answer to their next heartbeat.
void Adviser::advise(const Own& own, bool has_shown_free) {
    Reception& reception = *context_.host.reception;
    const Incarnation advised = worker_to_advise(own);
    if (advised != Incarnation{} && (advised != said_.advised || (is_free() && !has_shown_free))) {
        const Life& life = *reception.find(advised);
        context_.decide({.rule = is_free() ? Rule::worker_advised : Rule::shard_to_move,
                         .peer = worker_id,
                         .have = reception.queue(context_.election).size(),
                         .worker = life.name});
        if (is_free()) reception.owe_answer({.life = advised, .route = life.route});
    }
    said_.advised = advised;
}

// The worker that should lead next; 0 if none should. The voter advises no worker if an eligible node outranks the best
// one, or if that worker would lead only as a last resort while a node is eligible (21.8, 22.4).
Incarnation Adviser::worker_to_advise(const Own& own) const {
    const Host& host = context_.host;
    const Reception::Queue& queue = host.reception->queue(context_.election);
    if (queue.empty() || !host.serves_workers() || !host.votes() || !facts_.takes_sessions) return {};
    if (said_.heir != Incarnation{} && named_worker() == said_.heir) {
        // An operator has named this worker as the successor, so the voter advises no other (21.16).
        return is_free() ? said_.heir : Incarnation{};
    }
    ShardAdvice best = host.reception->spreads.advice(context_.election);
    if (best.owner != Incarnation{} && is_bound_to(best.owner)) {
        // Advice during the owner's leadership asks for a move of the shard. If the workers keep failing and a node can
        // lead, this voter would keep the freed shard from the target. The owner would stop in vain, so the voter asks
        // for no move (22.4).
        return best.is_suspect && can_node_lead(own.eligible) ? Incarnation{} : best.life;
    }
    if (!is_free() || host.now < own.heir_wait_until || keeps_workers_out(own.eligible)) return {};
    if (best.life == Incarnation{}) {
        const auto first = std::ranges::find(queue, false, &Applicant::is_for_shard);
        if (first == queue.end() || !first->is_heard) return {};
        best = {.life = next_in_turn(queue, *first, facts_.voter.vote()).life,
                .priority = first->eligible == Eligible::yes ? first->priority : Priority{}};
    }
    const Rank of_worker{best.priority, worker_id};
    const bool goes_first = own.eligible != Eligible::no && own.rank > of_worker;
    return goes_first || facts_.others.better_ranked(host, of_worker) > 0 ? Incarnation{} : best.life;
}

// Whether this voter gives the work to no worker for now. A new set first waits for more workers, so that the first one
// does not get all shards. Workers in a crash loop, or on which the work fails, get a shard only if no node can take
// it (22.1, 22.5, 25.4). The same holds for a lock after a round of the workers, who win each tie of rank (19.19).
bool Adviser::keeps_workers_out(Eligible own) const {
    const Host& host = context_.host;
    const ShardAdvice planned = host.reception->spreads.advice(context_.election);
    const Reception::Queue& queue = host.reception->queue(context_.election);
    const bool is_round_over = !queue.empty() && !queue.begin()->is_for_shard &&
                               !next_in_turn(queue, *queue.begin(), facts_.voter.vote()).is_in_round;
    if (planned.is_gathering || !(planned.is_suspect || is_round_over)) return planned.is_gathering;
    const bool is_led_by_worker = said_.token != Token{} && !said_.has_let_go;
    return !is_led_by_worker && can_node_lead(own);
}

bool Adviser::can_node_lead(Eligible own) const {
    const auto is_able_node = [&](const auto& node) {
        return !context_.host.means_workers(node.first) && facts_.others.is_able(context_.host, node.first);
    };
    return own == Eligible::yes || std::ranges::any_of(facts_.others.all(), is_able_node);
}

bool Adviser::is_bound_to(Incarnation life) const {
    const auto& binding = facts_.voter.binding();
    return binding && binding->to == Instance{worker_id, life};
}

bool has_applicants(const Context& context) {
    return context.host.reception != nullptr && !context.host.reception->queue(context.election).empty();
}

std::size_t ready_workers(const Context& context, const Others& others, bool takes_sessions, bool has_leader) {
    const Host& host = context.host;
    const std::size_t told = others.is_able(host, worker_id) && host.means_workers(worker_id) ? 1 : 0;
    if (host.reception == nullptr || !host.serves_workers() || !takes_sessions) return told;
    const auto waits = [&](const Applicant& worker) { return !worker.stands || !has_leader; };
    const auto heard = std::ranges::count_if(host.reception->queue(context.election), waits);
    return std::max(told, static_cast<std::size_t>(heard));
}

std::uint32_t hold_ms_for_worker(const WorkerRemarks& said, const NamedWorker& named, Time hold_until, Time now) {
    const Time until = said.heir == Incarnation{} ? hold_until : named.hold_until;
    if (said.advised == Incarnation{} || until <= now) return 0;
    return static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(until - now) / 1ms);
}

// --- On every host ---

Priority best_ready_priority(const Host& host, const Others& others, bool is_leading) {
    Priority ready{};
    for (const auto& [id, node] : others.all()) {
        if (host.is_silent(id)) continue;
        // A voter that does not support this leading worker may count it among the waiting ones. The worker ignores
        // that voter's report, or it might hand over to itself.
        const bool may_mean_self = host.is_worker() && is_leading && node.view.supports != host.self;
        const Priority theirs = node.view.remarks.workers.ready;
        if (theirs > ready && !may_mean_self && host.liveness.hears({id, node.incarnation}, host.now)) ready = theirs;
    }
    return ready;
}

// --- On a worker ---

// Whether the voters advise this worker to campaign. The voters may hear different workers, and so give different
// advice. The first free voter of the list that gives any advice decides, so that two workers do not split the
// votes (21.8).
bool is_advised_to_campaign(const Host& host, const Others& others) {
    for (const NodeId voter : host.listed_voters()) {
        if (host.is_silent(voter)) continue;
        const Incarnation advised =
            others.shows_free(host, voter) ? others.find(voter)->view.remarks.workers.advised : Incarnation{};
        if (advised != Incarnation{}) return advised == host.self.incarnation;
    }
    return false;
}

// Whether this worker should give up its shard for another worker. The plans of two voters may move different shards,
// and to follow both would stop too much work. So only the first voter that supports this worker counts (22.4).
bool is_advised_to_let_go(const Host& host, const Others& others) {
    if (!others.is_able(host, worker_id) || others.is_paused(worker_id, host.now)) return false;
    for (const NodeId voter : host.listed_voters()) {
        const OtherNode* node = host.is_linked(voter) && !host.is_silent(voter) ? others.find(voter) : nullptr;
        if (node == nullptr || node->view.supports != host.self || !host.liveness.find(voter)->last.votes) continue;
        const Incarnation advised = node->view.remarks.workers.advised;
        return advised != Incarnation{} && advised != host.self.incarnation;
    }
    return false;
}

// How long a worker waits before it campaigns for a shard. The plans of the voters may differ, and that of the first
// voter counts. If that voter is not free yet, its advice is still to come, so the worker waits one campaign
// timeout (22.4).
Duration wait_for_first_voter(const Host& host, const Others& others) {
    const NodeId first = host.first_voter();
    return first != nobody && !others.shows_free(host, first) ? host.campaign_timeout() : Duration{};
}

AdvisedCampaign advised_campaign(const Host& host, const Others& others, Reason reason) {
    Duration hold{};
    bool is_named = false;
    Reason why_named = Reason::transfer;
    for (const auto& [id, node] : others.all()) {
        if (!host.liveness.hears({id, node.incarnation}, host.now)) continue;
        const WorkerRemarks& said = node.view.remarks.workers;
        if (said.advised != host.self.incarnation) continue;
        hold = std::max<Duration>(hold, node.view.hold_ms * 1ms);
        is_named |= said.heir == host.self.incarnation;
        // This voter was the leader that handed over, so it knows the reason.
        if (node.view.heir == worker_id) why_named = node.view.reason;
    }
    return {is_named ? why_named : reason, hold};
}

}  // namespace bellwether::protocol
