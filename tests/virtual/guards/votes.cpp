#include "tests/virtual/guards/votes.hpp"

#include <algorithm>

namespace bellwether::guards {

using namespace protocol;

namespace {

bool stands_for_sure(const Life& life, const ElectionName& election) {
    const Standing* standing = life.standing_in(election);
    return standing != nullptr && !standing->may_end_unseen;
}

}  // namespace

void VoteGuards::check(Step& step, const Action& action) {
    if (const auto* decision = std::get_if<Decision>(&action)) return decide(step, *decision);
    if (!step.life.is_voter) return;
    if (const auto* send = std::get_if<Send>(&action)) {
        const auto* reply = std::get_if<VoteReply>(&send->message);
        if (reply != nullptr && reply->verdict == Verdict::granted) grant(step, send->to, *reply);
    } else if (const auto* said = std::get_if<Publish>(&action)) {
        publish(step, said->heartbeat);
    } else if (std::holds_alternative<VotersChanged>(action)) {
        owed_.clear();
    }
}

// A vote for a leader whose election it has missed, and a floor, show only in the next write.
VoteGuards::Seat& VoteGuards::seat_in(const Life& life, const ElectionName& election) {
    Seat& seat = seats_[election];
    if (const ElectionRecord* record = record_of(life.newest, election);
        record != nullptr && record->term > seat.term) {
        seat.term = record->term;
        seat.vote = record->vote;
    }
    return seat;
}

void VoteGuards::decide(Step& step, const Decision& decision) {
    if (begins_campaign(decision.rule)) return campaign(step, decision);
    if (!step.life.is_voter) return;
    if (decision.rule == Rule::vote_judged) judge(step, decision);
    if (decision.rule == Rule::bind_to_claim) hear_claim(step, decision);
    if (decision.rule == Rule::free_let_go) hear_letting_go(step, decision);
    if (const auto* request = step.received<VoteRequest>(); request != nullptr && decision.rule == Rule::probe_judged)
        probes_.insert({{request->sender, request->incarnation}, request->request});
    if (decision.rule == Rule::free_ran_out) {
        const auto promise = promised_until_.find(std::exchange(seats_[decision.election].bound_to, {}));
        step.need("3.2 whole promise", promise == promised_until_.end() || step.life.now >= promise->second);
    }
}

void VoteGuards::campaign(Step& step, const Decision& decision) {
    const Life& life = step.life;
    Seat& seat = seat_in(life, decision.election);
    step.need(life.is_voter ? "7.5 higher term" : "21.6 each term once", decision.term > seat.term);
    seat.term = decision.term;
    seat.vote = life.self;
    if (!life.is_voter) return;
    step.need("5.2 no campaign", !life.is_in_quarantine());
    step.need("6.2 new state", !life.is_new);
    step.need("7.5 free", seat.bound_to == Instance{} && !stands_for_sure(life, decision.election));
    step.need("14.5 above the floor", decision.term > life.newest.floor);
}

void VoteGuards::judge(Step& step, const Decision& decision) {
    const Life& life = step.life;
    Seat& seat = seat_in(life, decision.election);
    const auto* received = step.received<VoteRequest>();
    const VoteRequest request = received != nullptr ? *received : seat.refused.value();
    if (decision.verdict == Verdict::bound) seat.refused = request;
    if (decision.verdict != Verdict::granted) return;
    const Instance candidate{request.sender, request.incarnation};
    step.need("5.2 no vote", !life.is_in_quarantine());
    step.need("6.2 new state", !life.is_new);
    step.need("8.1 stale_term", request.term >= seat.term);
    step.need("8.1 voted", request.term != seat.term || seat.vote == candidate);
    step.need("8.1 bound",
              (seat.bound_to == Instance{} || seat.bound_to == candidate) && !stands_for_sure(life, decision.election));
    if (const Heard* last = life.heard_of(candidate.node)) {
        step.need("14.2 no vote", last->list == life.uses.mark());
        promise(candidate, life.now + life.promise_to(last->lease));
    }
    seat.term = request.term;
    seat.vote = candidate;
    seat.bound_by = seat.bound_to == candidate ? std::max(seat.bound_by, request.sent) : request.sent;
    seat.bound_to = candidate;
    owed_[{candidate, request.request}] = request.sent;
}

void VoteGuards::grant(Step& step, NodeId to, const VoteReply& reply) {
    const Life& life = step.life;
    const Instance candidate{to, reply.incarnation};
    if (probes_.contains({candidate, reply.request})) return;
    const Seat& seat = seat_in(life, reply.election);
    const auto owed = owed_.find({candidate, reply.request});
    step.need("14.3 drop grants", owed != owed_.end());
    step.need("4.3 still bound", seat.bound_to == candidate && seat.term == reply.term);
    step.need("4.2 disk first", life.is_on_disk(reply.election, reply.term, candidate));
    if (const Heard* last = life.heard_of(to); last != nullptr && owed != owed_.end())
        step.need("8.3 echo", reply.ack <= std::max(owed->second, last->sent));
}

void VoteGuards::hear_claim(Step& step, const Decision& decision) {
    const Life& life = step.life;
    Seat& seat = seat_in(life, decision.election);
    step.need("3.1 free", seat.bound_to == Instance{} && !stands_for_sure(life, decision.election));
    step.need("5.3 new state", !life.is_new);
    const ElectionRecord* found = record_of(found_, decision.election);
    const bool has_voted_higher = found != nullptr && found->vote != Instance{} && found->term > decision.term;
    step.need("5.3 no lower claim", !life.is_in_quarantine() || !has_voted_higher);
    const Heartbeat* claim = step.heartbeat();
    step.need("3.1 free", claim != nullptr);
    if (claim == nullptr) return;
    seat.bound_to = {claim->sender, claim->incarnation};
    seat.bound_by = claim->sent;
}

// A worker may leave out the elections in which nothing has changed, so only a node's heartbeat is read.
void VoteGuards::hear_letting_go(Step& step, const Decision& decision) {
    Seat& seat = seats_[decision.election];
    const Instance bound_to = std::exchange(seat.bound_to, {});
    const Heartbeat* news = step.heartbeat();
    step.need("3.3 same life", news != nullptr && Instance{news->sender, news->incarnation} == bound_to);
    if (news == nullptr) return;
    step.need("3.3 newer", news->sent > seat.bound_by);
    if (step.received<Heartbeat>() == nullptr) return;
    const ElectionView* view = find_view(*news, decision.election);
    step.need("3.3 stands for nothing", view == nullptr || view->stands == Stands::none);
    step.need("1.3 in order", step.life.has_news);
}

void VoteGuards::publish(Step& step, const Heartbeat& heartbeat) {
    const Life& life = step.life;
    for (const Ack& ack : heartbeat.acks) {
        const Heard* last = life.heard_of(ack.peer);
        if (last == nullptr || last->from.incarnation != ack.incarnation) continue;
        step.need("1.6 echo", ack.heard <= last->sent);
        if (ack.heard == last->sent) promise(last->from, last->at + life.promise_to(last->lease));
    }
    for (const auto& [name, standing] : life.standings) {
        const ElectionView* view = find_view(heartbeat, name);
        step.need("1.4 complete", standing.may_end_unseen || (view != nullptr && view->stands != Stands::none));
    }
}

void VoteGuards::promise(Instance to, Time until) {
    Time& known = promised_until_.try_emplace(to, until).first->second;
    known = std::max(known, until);
}

}  // namespace bellwether::guards
