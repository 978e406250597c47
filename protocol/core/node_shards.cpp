// What a node knows of sets of shards, beside their elections. docs/internals/rules.md, "Shards".

#include <algorithm>
#include <map>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/core/node.hpp"
#include "protocol/status/sets.hpp"

namespace bellwether::protocol {

namespace {

using ShardSets = std::map<std::string, ShardSet, std::less<>>;

ShardSet& set_named(ShardSets& sets, std::string_view name) {
    ShardSet& set = sets[std::string{name}];
    set.name = ElectionName::parse(name).value_or(ElectionName{});
    return set;
}

// 20.2. A peer may have led with a longer lease than the own one, also in the life before its quarantine.
Duration longest_lease(const Host& host) {
    Duration longest = host.params().lease;
    for (const auto& [id, peer] : host.liveness.peers()) {
        longest = std::max({longest, peer.last.lease, peer.last.largest_promise});
    }
    return longest;
}

// Only the election without shards, or the shards of the present count, can lack a leader.
void settle_duties(Status& status, ShardSets& sets) {
    for (ElectionStatus& election : status.elections) {
        const auto shard = split_shard_name(election.name, election.shards);
        if (!shard) continue;
        ShardSet& set = sets.find(shard->set)->second;
        const ElectionStatus* whole = status.find(set.name);
        const bool is_in_use = shard->shard < set.shards && (whole == nullptr || whole->leader == nobody);
        if (is_in_use) set.owners.at(shard->shard) = election.leader;
        if (!is_in_use) election.service = Service::no;
        election.required = is_in_use && whole != nullptr && whole->required;
    }
    for (ElectionStatus& whole : status.elections) {
        const auto set = sets.find(whole.name.view());
        if (set == sets.end() || set->second.shards == 0 || whole.leader != nobody) continue;
        whole.service = Service::no;
        whole.required = false;
    }
}

}  // namespace

const ElectionSettings* Node::declared_settings(std::string_view name) const {
    const auto& declared = host_.setup.elections;
    const auto place = std::ranges::find(declared, name, [](const auto& entry) { return entry.first.view(); });
    return place == declared.end() ? nullptr : &place->second;
}

bool Node::is_set_of_nodes(const SessionJoin& wish) const {
    const auto shard = split_shard_name(wish.election, wish.shards);
    const ElectionSettings* table = shard ? declared_settings(shard->set) : nullptr;
    return table != nullptr && table->candidate == Candidacy::node;
}

// 20.1. The hosts that the table of the set does not name are equals, with the highest priority of their nodes.
ElectionSettings Node::settings_of_shard(const ElectionName& name) const {
    const ShardName shard = split_shard_name(name).value_or(ShardName{name.view()});
    const ElectionSettings* table = declared_settings(shard.set);
    ElectionSettings settings = table != nullptr ? *table : host_.setup.dynamic;
    settings.candidate = Candidacy::session;
    if (host_.is_worker()) return settings;  // The voters spread the shards of workers (22.1).
    std::map<NodeId, Priority> tiers;
    Priority of_unnamed{};
    for (const NodeId voter : host_.possible_leaders()) {
        const Member* member = host_.setup.find(voter);
        const bool is_named = settings.priorities.contains(voter);
        const Priority priority = is_named            ? settings.priorities.at(voter)
                                  : member != nullptr ? member->priority
                                                      : Priority{};
        if (priority > Priority{}) tiers[voter] = priority;
        if (!is_named) of_unnamed = std::max(of_unnamed, priority);
    }
    for (auto& [voter, tier] : tiers) {
        if (!settings.priorities.contains(voter)) tier = of_unnamed;
    }
    settings.priorities = shard_priorities(shard, tiers);
    for (const NodeId voter : host_.possible_leaders()) settings.priorities.try_emplace(voter);
    settings.priority = settings.priorities[host_.self.node];
    return settings;
}

// Until a node learns that a name has shards, it keeps no note of the election of that name itself.
void Node::watch_whole(const ElectionName& name, std::uint16_t shards) {
    const auto shard = split_shard_name(name, shards);
    if (!shard) return;
    const auto whole = elections_.find(ElectionName::parse(shard->set).value_or(ElectionName{}));
    const bool was_led = whole != elections_.end() && (whole->second.has_had_leader() || whole->second.is_bound());
    if (!was_led) return host_.shard_counts.watch(shard->set, long_ago);
    // Its own heartbeats are no events of the election.
    const Time last_claim = whole->second.is_leading() ? host_.now : whole->second.last_event();
    host_.shard_counts.watch(shard->set, last_claim + longest_lease(host_));
}

// A leader works on while the voters change, so its claim counts whatever list it goes by (20.2).
void Node::hear_counts(const Heartbeat& heartbeat) {
    if (!host_.shard_counts.hear(heartbeat, host_.now, host_.params().lease)) return;
    is_count_new_ = true;
    for (const ElectionView& view : heartbeat.elections) {
        if (const auto count = count_led_by(view)) watch_whole(view.name, *count);
    }
}

void Node::join_shard(Election& election) {
    if (!split_shard_name(election.name())) return;
    watch_whole(election.name(), max_shards);
    if (declared_settings(election.name().view()) == nullptr)
        election.change(settings_of_shard(election.name()), false);
}

void Node::rank_shards_anew() {
    for (auto& [name, election] : elections_) {
        if (election.has_session_for_shard()) join_shard(election);
    }
}

// Each count has a shard 0, so its election knows the one that was led last.
void Node::add_shard_sets(Status& status) const {
    ShardSets sets;
    for (ShardSet& set : std::exchange(status.shard_sets, {})) set_named(sets, set.name.view()) = set;
    const auto note_wait = [&](NodeId node, const ElectionName& name, const Remarks& said) {
        const auto shard = split_shard_name(name, said.shards);
        if (!shard && !said.waits_for_count) return;
        ShardSet& set = set_named(sets, shard ? shard->set : name.view());
        if (said.waits_for_count && (set.waiting.empty() || set.waiting.back().node != node)) {
            set.waiting.push_back({node, said.shards});
        }
    };
    for (const auto& [name, election] : elections_) note_wait(status.self, name, election.shown().remarks);
    for (const PeerStatus& peer : status.peers) {
        if (!status.hears(peer) || !peer.same_membership) continue;
        for (const ElectionView& view : host_.liveness.find(peer.id)->last.elections)
            note_wait(peer.id, view.name, view.remarks);
    }
    for (const ElectionStatus& election : status.elections) {
        const auto shard = split_shard_name(election.name, election.shards);
        if (!shard) continue;
        ShardSet& set = set_named(sets, shard->set);
        if (set.shards == 0) set.shards = election.shards;
        set.owners.resize(set.shards);
    }
    settle_duties(status, sets);
    for (auto& [name, set] : sets) status.shard_sets.push_back(std::move(set));
    complete_sets(status);
}

}  // namespace bellwether::protocol
