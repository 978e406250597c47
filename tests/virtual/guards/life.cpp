#include "tests/virtual/guards/life.hpp"

#include <algorithm>
#include <utility>

#include "protocol/peers/liveness.hpp"
#include "protocol/peers/voter_steps.hpp"

namespace bellwether::guards {

using namespace protocol;

namespace {

bool ends_standing(Rule rule) {
    constexpr Rule rules[] = {
        Rule::campaign_refused,     Rule::campaign_yields,   Rule::campaign_of_copy, Rule::campaign_late,
        Rule::campaign_of_old_list, Rule::campaign_unmanned, Rule::lease_lost,       Rule::deposed,
        Rule::clock_broken,         Rule::handover_let_go};
    return std::ranges::count(rules, rule) > 0;
}

}  // namespace

bool begins_campaign(Rule rule) {
    return rule == Rule::campaign || rule == Rule::campaign_as_heir || rule == Rule::campaign_advised;
}

const ElectionRecord* record_of(const Durable& state, const ElectionName& election) {
    const auto place = std::ranges::lower_bound(state.elections, election, {}, &ElectionRecord::name);
    return place != state.elections.end() && place->name == election ? &*place : nullptr;
}

Life::Life(const Setup& setup, const Durable& stored, Time start)
    : self{setup.self, stored.incarnation},
      params{setup.params},
      is_voter{!setup.is_worker() && (setup.own().voter || stored.membership.has(setup.self))},
      now{start},
      disk{stored},
      newest{stored},
      uses{stored.membership},
      is_new{stored.new_state},
      mesh_{stored.membership.mesh},
      quarantine_from_{start},
      longest_promise_{std::max(stored.largest_promise, setup.params.lease)} {}

void Life::take(Time at, const Event& event) {
    now = std::max(now, at);
    has_news = false;
    if (const auto* stored = std::get_if<Stored>(&event)) {
        while (!writes_.empty() && writes_.begin()->first <= stored->write) {
            disk = std::move(writes_.extract(writes_.begin()).mapped());
        }
    } else if (const auto* received = std::get_if<Received>(&event)) {
        if (const auto* heartbeat = std::get_if<Heartbeat>(&received->message)) hear(*heartbeat);
    }
}

void Life::hear(const Heartbeat& heartbeat) {
    Heard& last = heard_[heartbeat.sender];
    const Ack* ack = ack_for(self, heartbeat);
    const bool echoes_what_was_never_said = ack != nullptr && ack->heard > last_sent_;
    has_news = std::pair{heartbeat.incarnation, heartbeat.sent} > std::pair{last.from.incarnation, last.sent} &&
               !echoes_what_was_never_said;
    if (!has_news) return;
    const Instance from{heartbeat.sender, heartbeat.incarnation};
    last = {
        .from = from,
        .sent = heartbeat.sent,
        .at = now,
        .lease = heartbeat.lease,
        .longest = std::max(heartbeat.lease, heartbeat.largest_promise),
        .list = heartbeat.membership,
        .is_intact = !heartbeat.new_state,
        .boots = heartbeat.new_state && heartbeat.ceiling == Term{},
        .is_believed = is_voter && heartbeat.membership == uses.mark() && !are_different_meshes(heartbeat.mesh, mesh_),
        .echoed = from == last.from ? last.echoed : Sent{}};
    if (!last.is_believed) return;
    if (ack != nullptr) last.echoed = std::max(last.echoed, ack->heard);
    is_told_of_first_boot = is_told_of_first_boot || (ack != nullptr && ack->first_boot);
    if (!uses.has(heartbeat.sender)) return;
    highest_ceiling = std::max(highest_ceiling, heartbeat.ceiling);
    if (is_new) longest_lease_heard_ = std::max(longest_lease_heard_, last.longest);
}

void Life::take(const Action& action) {
    if (const auto* decision = std::get_if<Decision>(&action)) {
        note(*decision);
    } else if (const auto* store = std::get_if<Store>(&action)) {
        newest = writes_[store->write] = store->record;
        if (newest.membership.mark() == uses.mark() && mesh_ == MeshId{}) mesh_ = newest.membership.mesh;
    } else if (std::holds_alternative<VotersChanged>(action)) {
        uses = disk.membership;
        mesh_ = uses.mesh;
    } else if (const auto* publish = std::get_if<Publish>(&action)) {
        last_sent_ = publish->heartbeat.sent;
        mesh_ = publish->heartbeat.mesh;
        std::erase_if(standings, [&](const auto& entry) {
            const ElectionView* view =
                entry.second.may_end_unseen ? find_view(publish->heartbeat, entry.first) : nullptr;
            return entry.second.may_end_unseen && (view == nullptr || view->stands == Stands::none);
        });
    } else if (const auto* send = std::get_if<Send>(&action)) {
        if (const auto* request = std::get_if<VoteRequest>(&send->message)) last_sent_ = request->sent;
        if (const auto* answer = std::get_if<WorkerAnswer>(&send->message))
            last_sent_ = std::max(last_sent_, answer->heartbeat.sent);
    }
}

void Life::note(const Decision& decision) {
    if (begins_campaign(decision.rule)) {
        standings[decision.election] = {.term = decision.term, .since = {ns_of(now)}, .may_end_unseen = is_leaving_};
    } else if (ends_standing(decision.rule)) {
        standings.erase(decision.election);
    } else if (decision.rule == Rule::win) {
        Standing& standing = standings[decision.election];
        standing.has_won = true;
        standing.may_end_unseen = decision.election == voters_election();
    } else if (decision.rule == Rule::leaving) {
        is_leaving_ = true;
        for (auto& [name, standing] : standings) standing.may_end_unseen |= !standing.has_won;
    } else if (decision.rule == Rule::state_is_copy) {
        is_new = true;
        quarantine_from_ = now;
    } else if (decision.rule == Rule::new_state_over) {
        is_new = false;
    }
}

const Heard* Life::heard_of(NodeId node) const {
    const auto place = heard_.find(node);
    return place == heard_.end() ? nullptr : &place->second;
}

const Standing* Life::standing_in(const ElectionName& election) const {
    const auto place = standings.find(election);
    return place == standings.end() ? nullptr : &place->second;
}

bool Life::is_on_disk(const ElectionName& election, Term term, Instance vote) const {
    const ElectionRecord* record = record_of(disk, election);
    return record != nullptr && record->term == term && record->vote == vote;
}

Time Life::quarantine_until() const {
    return quarantine_from_ + std::max((is_new ? 4 : 1) * longest_promise_, longest_lease_heard_);
}

const Heartbeat* Step::heartbeat() const {
    const auto* of_worker = received<WorkerHeartbeat>();
    return of_worker != nullptr ? &of_worker->heartbeat : received<Heartbeat>();
}

}  // namespace bellwether::guards
