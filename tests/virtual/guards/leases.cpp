#include "tests/virtual/guards/leases.hpp"

#include <algorithm>

#include "protocol/peers/liveness.hpp"

namespace bellwether::guards {

using namespace protocol;

Time LeaseGuards::lease_until(const Life& life, const ElectionName& election) const {
    const Count& counted = counts_.at(election);
    const Time by_this_list = Quorum{life.uses}.lasts([&](NodeId voter) {
        if (voter == life.self.node) return life.now + life.params.counted_lease();
        const auto place = counted.until.find(voter);
        return place == counted.until.end() ? long_ago : place->second;
    });
    return std::max(by_this_list, counted.kept_until);
}

void LeaseGuards::begin(Step& step) {
    const Life& life = step.life;
    run_out_.clear();
    for (const auto& [name, standing] : life.standings) {
        if (standing.has_won && !standing.may_end_unseen && life.now >= lease_until(life, name))
            run_out_.push_back(name);
    }
    if (const auto* reply = step.received<VoteReply>()) count_grant(life, *reply);
    if (life.has_news) count_support(life, *step.received<Heartbeat>());
}

void LeaseGuards::end(Step& step) {
    for (const ElectionName& name : run_out_) step.need("10.1 clock first", step.life.standing_in(name) == nullptr);
}

// 1.8
void LeaseGuards::count_grant(const Life& life, const VoteReply& reply) {
    const Standing* standing = life.standing_in(reply.election);
    if (standing == nullptr || standing->has_won || reply.verdict != Verdict::granted) return;
    Count& counted = counts_.at(reply.election);
    if (reply.incarnation != life.self.incarnation || reply.request != counted.request) return;
    counted.grants.insert(reply.sender);
    count(life, reply.election, reply.sender, reply.ack, reply.lease);
}

// 2.5, 9.2 and 14.2
void LeaseGuards::count_support(const Life& life, const Heartbeat& heartbeat) {
    const Ack* ack = ack_for(life.self, heartbeat);
    if (ack == nullptr || !life.heard_of(heartbeat.sender)->is_believed) return;
    for (const auto& [name, standing] : life.standings) {
        const ElectionView* view = find_view(heartbeat, name);
        if (view == nullptr || view->supports != life.self) continue;
        const std::map<NodeId, Time>& until = counts_.at(name).until;
        const bool vote_counts = until.contains(heartbeat.sender) && life.now < until.at(heartbeat.sender);
        if (standing.has_won || vote_counts) count(life, name, heartbeat.sender, ack->heard, heartbeat.lease);
    }
}

// 2.1, 2.4 and 9.3
void LeaseGuards::count(const Life& life, const ElectionName& election, NodeId voter, Sent echo, Duration lease) {
    if (echo < life.standing_in(election)->since) return;
    Time& until = counts_.at(election).until.try_emplace(voter, long_ago).first->second;
    until = std::max(until, at_ns(echo.value) + life.params.counted(life.promise_to(lease)));
}

void LeaseGuards::check(Step& step, const Action& action) {
    const Life& life = step.life;
    if (const auto* decision = std::get_if<Decision>(&action)) {
        decide(step, *decision);
    } else if (const auto* send = std::get_if<Send>(&action)) {
        const auto* request = std::get_if<VoteRequest>(&send->message);
        if (request != nullptr && !request->probe) counts_.at(request->election).request = request->request;
    } else if (const auto* announce = std::get_if<Announce>(&action)) {
        const Announcement& said = announce->announcement;
        if (!said.valid_until || life.standing_in(said.election) == nullptr) return;
        step.need("10.2 within the lease", *said.valid_until <= lease_until(life, said.election));
    } else if (const auto* told = std::get_if<TellSession>(&action)) {
        tell(step, told->message);
    } else if (std::holds_alternative<VotersChanged>(action)) {
        for (const auto& [name, standing] : life.standings) {
            if (standing.has_won) counts_.at(name).kept_until = lease_until(life, name);
        }
    }
}

void LeaseGuards::decide(Step& step, const Decision& decision) {
    const Life& life = step.life;
    if (begins_campaign(decision.rule)) {
        counts_[decision.election] = {};
        std::erase(run_out_, decision.election);
    } else if (decision.rule == Rule::win) {
        const std::set<NodeId>& grants = counts_.at(decision.election).grants;
        const auto has_granted = [&](NodeId voter) { return voter == life.self.node || grants.contains(voter); };
        const auto votes = std::ranges::count_if(life.uses.lists.front(), has_granted);
        const Time until = lease_until(life, decision.election);
        step.need("7.5 own vote on disk", life.is_on_disk(decision.election, decision.term, life.self));
        step.need("7.6 majority", 2 * votes > std::ssize(life.uses.lists.front()));
        step.need("7.6 lease runs", life.now < until && life.now + decision.span <= until);
    } else if (decision.rule == Rule::deposed || decision.rule == Rule::clock_broken) {
        const Standing* standing = life.standing_in(decision.election);
        step.need("10.3 higher claim", standing == nullptr || decision.term > standing->term);
    }
}

// The message names no election, so the deadline must fit one that this life leads in the term of the token.
void LeaseGuards::tell(Step& step, const session::FromNode& message) {
    const auto need_lease = [&](Token token, Time valid_until) {
        const auto covers = [&](const auto& entry) {
            return entry.second.term == term_of(token) && valid_until <= lease_until(step.life, entry.first);
        };
        const auto is_of_term = [&](const auto& entry) { return entry.second.term == term_of(token); };
        const auto& all = step.life.standings;
        step.need("17.3 within the lease", std::ranges::any_of(all, covers) || std::ranges::none_of(all, is_of_term));
    };
    if (const auto* granted = std::get_if<session::Granted>(&message)) need_lease(granted->token, granted->valid_until);
    if (const auto* more = std::get_if<session::Extended>(&message)) need_lease(more->token, more->valid_until);
}

}  // namespace bellwether::guards
