#include "protocol/election/worker_advice.hpp"

#include <algorithm>

#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

// 19.19. If one of the workers that are as eligible as `best` wants a lock, they take turns in the order of their
// lives.
Incarnation next_in_turn(const Reception::Queue& queue, const Applicant& best, Incarnation last_turn) {
    bool is_lock = false;
    std::pair<bool, Incarnation> next{};
    for (const Applicant& worker : queue) {
        if (worker.is_for_shard) continue;
        if (!worker.is_heard || worker.eligible != best.eligible || worker.priority != best.priority) break;
        is_lock |= worker.is_for_lock;
        next = std::max(next, {worker.life < last_turn, worker.life});
    }
    return is_lock ? next.second : best.life;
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

void Adviser::note_ready_worker(Eligible own) {
    const Host& host = context_.host;
    const auto could_take_over = [&](const Applicant& worker) {
        return facts_.takes_sessions && host.serves_workers() && worker.is_heard && worker.eligible == Eligible::yes &&
               !worker.stands && !is_bound_to(worker.life);
    };
    const Reception::Queue& queue = host.reception->queue(context_.election);
    const auto best = std::ranges::find_if(queue, could_take_over);
    said_.ready = best == queue.end() || keeps_workers_from_shard(own) ? Priority{} : best->priority;
    const ShardAdvice planned = host.reception->spreads.advice(context_.election);
    if (planned.is_trial && said_.ready > Priority{}) said_.ready = std::max(said_.ready, planned.priority);
}

// The advised worker hears of it as soon as this voter is free. All others learn it with their next answer.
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

// 21.8 and 22.4. A node goes first if it outranks that worker, or if the worker leads only as a last resort.
Incarnation Adviser::worker_to_advise(const Own& own) const {
    const Host& host = context_.host;
    const Reception::Queue& queue = host.reception->queue(context_.election);
    if (queue.empty() || !host.serves_workers() || !host.votes() || !facts_.takes_sessions) return {};
    if (said_.heir != Incarnation{} && named_worker() == said_.heir) {
        return is_free() ? said_.heir : Incarnation{};  // 21.16
    }
    ShardAdvice best = host.reception->spreads.advice(context_.election);
    if (best.owner != Incarnation{} && is_bound_to(best.owner)) {
        // Once the owner had let go, this voter would keep the shard from that worker. So it orders no such move.
        return best.is_suspect && can_node_lead(own.eligible) ? Incarnation{} : best.life;
    }
    if (!is_free() || host.now < own.heir_wait_until || keeps_workers_from_shard(own.eligible)) return {};
    if (best.life == Incarnation{}) {
        const auto first = std::ranges::find(queue, false, &Applicant::is_for_shard);
        if (first == queue.end() || !first->is_heard) return {};
        best = {.life = next_in_turn(queue, *first, facts_.voter.vote().incarnation),
                .priority = first->eligible == Eligible::yes ? first->priority : Priority{}};
    }
    const Rank of_worker{best.priority, worker_id};
    const bool goes_first = own.eligible != Eligible::no && own.rank > of_worker;
    return goes_first || facts_.others.better_ranked(host, of_worker) > 0 ? Incarnation{} : best.life;
}

// 22.1, 22.5 and 25.4. Workers in a crash loop, or on which the set fails, get the shard only if no node can take it.
bool Adviser::keeps_workers_from_shard(Eligible own) const {
    const Host& host = context_.host;
    const ShardAdvice planned = host.reception->spreads.advice(context_.election);
    if (planned.is_gathering || !planned.is_suspect) return planned.is_gathering;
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
        // A voter that does not support this worker may count it among those that wait.
        const bool may_mean_self = host.is_worker() && is_leading && node.view.supports != host.self;
        const Priority theirs = node.view.remarks.workers.ready;
        if (theirs > ready && !may_mean_self && host.liveness.hears({id, node.incarnation}, host.now)) ready = theirs;
    }
    return ready;
}

// --- On a worker ---

// 21.8. The voters may hear different workers, and so differ. Then the first one that gives advice decides.
bool is_advised_to_campaign(const Host& host, const Others& others) {
    for (const NodeId voter : host.listed_voters()) {
        if (host.is_silent(voter)) continue;
        const Incarnation advised =
            others.shows_free(host, voter) ? others.find(voter)->view.remarks.workers.advised : Incarnation{};
        if (advised != Incarnation{}) return advised == host.self.incarnation;
    }
    return false;
}

// 22.4. Two plans may move different shards, so only one counts: that of the first voter that supports this leader.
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

// 22.4. The plans of the voters may differ, and that of the first one counts.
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
        if (node.view.heir == worker_id) why_named = node.view.reason;  // This voter has led.
    }
    return {is_named ? why_named : reason, hold};
}

}  // namespace bellwether::protocol
