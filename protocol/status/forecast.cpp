#include "protocol/status/forecast.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <ranges>

#include "protocol/status/silence.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

struct KnownVoter {
    NodeId id{};
    bool votes{};
    bool is_known{};              // Its word on which nodes it hears is fresh.
    std::vector<NodeId> hears{};  // Sorted.

    [[nodiscard]] bool hears_node(NodeId other) const { return std::ranges::binary_search(hears, other); }
};

// A quarantine ends by itself within the time that an election takes; new state may stay for as long as a host is down.
bool will_vote(const PeerStatus& peer) {
    return (peer.votes || (peer.quarantine && !peer.new_state)) && !peer.is_stopping();
}

std::vector<KnownVoter> voters_of(const Status& status) {
    std::vector<KnownVoter> voters;
    KnownVoter self{.id = status.self, .votes = !status.new_state && !status.is_told_to_stop(), .is_known = true};
    for (const PeerStatus& peer : status.peers) {
        const bool heard = status.hears(peer);
        if (heard) self.hears.push_back(peer.id);
        if (!peer.voter) continue;
        const bool is_missed = heard && peer.is_silent;  // The others still ack it, which shows nothing.
        voters.push_back(
            {.id = peer.id, .votes = will_vote(peer) && !is_missed, .is_known = heard, .hears = peer.hears});
    }
    if (status.voter) voters.push_back(std::move(self));
    for (KnownVoter& voter : voters) std::ranges::sort(voter.hears);
    std::ranges::sort(voters, [](const KnownVoter& a, const KnownVoter& b) { return a.id < b.id; });
    return voters;
}

// Which voters are linked to a majority.
class Mesh {
public:
    // A leader that goes on needs only to be heard. A candidate needs votes.
    enum class Need : std::uint8_t { hearing, votes };

    Mesh(const Status& status, Need need)
        : status_(status), need_(need), voters_(voters_of(status)), quorum_(status.quorum) {
        for (const WorkerStatus& worker : status.workers.named) workers_[worker.id] = reached_by(worker);
        if (is_worker(status, worker_id)) workers_[worker_id] = reached_by({.id = worker_id});
        for (const KnownVoter& voter : voters_) {
            linked_.push_back(1 + static_cast<std::size_t>(std::ranges::count_if(
                                      voters_, [&](const KnownVoter& other) { return counts_on(voter, other); })));
        }
    }

    [[nodiscard]] const std::vector<KnownVoter>& voters() const { return voters_; }

    // How many of the voters that are linked to this one may die before it lacks a majority; nothing if it lacks one
    // now.
    [[nodiscard]] std::optional<std::size_t> spare(NodeId node) const {
        if (const auto worker = workers_.find(node); worker != workers_.end()) {
            const std::size_t reached = worker->second.size();
            return reached < quorum_ ? std::nullopt : std::optional{reached - quorum_};
        }
        const KnownVoter* voter = find(node);
        if (voter == nullptr || !voter->votes || linked(*voter) < quorum_) return std::nullopt;
        return linked(*voter) - quorum_;
    }

    [[nodiscard]] bool can_lead_without(NodeId node, const KnownVoter& dead) const {
        if (const auto worker = workers_.find(node); worker != workers_.end()) {
            const auto lost = static_cast<std::size_t>(std::ranges::count(worker->second, dead.id));
            return node != dead.id && worker->second.size() >= quorum_ + lost;
        }
        const KnownVoter* voter = find(node);
        return voter != nullptr && voter->votes && voter->id != dead.id &&
               linked(*voter) >= quorum_ + (counts_on(*voter, dead) ? 1 : 0);
    }

    // The leader of paused work counts only on the voters that still support it (24.2).
    [[nodiscard]] bool keeps_support_without(const ElectionStatus& election, const KnownVoter& dead) const {
        const auto worker = workers_.find(election.leader);
        const KnownVoter* leader = find(election.leader);
        const auto supports = [&](const KnownVoter& voter) {
            if (voter.id == dead.id || std::ranges::contains(election.withholding, voter.id)) return false;
            if (worker != workers_.end()) return std::ranges::contains(worker->second, voter.id);
            return leader != nullptr && (voter.id == leader->id || counts_on(*leader, voter));
        };
        return election.withholding.empty() ||
               static_cast<std::size_t>(std::ranges::count_if(voters_, supports)) >= quorum_;
    }

private:
    // A worker has no vote of its own. One that this node does not hear is taken to reach each voter that serves them.
    [[nodiscard]] std::vector<NodeId> reached_by(const WorkerStatus& worker) const {
        if (worker.silent_for > Duration{}) return {};
        std::vector<NodeId> reached = serving_voters(status_);
        std::erase_if(reached, [&](NodeId voter) {
            const bool is_missed = std::ranges::contains(worker.misses, voter) ||
                                   std::ranges::contains(worker.unreached, voter) ||
                                   (worker.is_awaited && voter == status_.self);
            return is_missed || !find(voter)->votes || !can_vote_for(*find(voter), {.id = worker.id});
        });
        return reached;
    }

    [[nodiscard]] const KnownVoter* find(NodeId node) const {
        const auto place = std::ranges::lower_bound(voters_, node, {}, &KnownVoter::id);
        return place != voters_.end() && place->id == node ? &*place : nullptr;
    }

    [[nodiscard]] std::size_t linked(const KnownVoter& voter) const {
        return linked_[static_cast<std::size_t>(&voter - voters_.data())];
    }

    // Both hear each other. What a node hears that this one does not hear is unknown, and the word of the other counts.
    [[nodiscard]] bool counts_on(const KnownVoter& voter, const KnownVoter& other) const {
        return voter.id != other.id && other.votes && (voter.is_known || other.is_known) &&
               (!voter.is_known || voter.hears_node(other.id)) && (!other.is_known || other.hears_node(voter.id)) &&
               can_vote_for(other, voter) && can_vote_for(voter, voter);
    }

    [[nodiscard]] bool can_vote_for(const KnownVoter& voter, const KnownVoter& candidate) const {
        return need_ == Need::hearing || status_.can_vote_for(voter.id, candidate.id);
    }

    const Status& status_;
    Need need_;
    std::vector<KnownVoter> voters_;
    std::size_t quorum_;
    std::map<NodeId, std::vector<NodeId>> workers_;  // The voters that each can count on.
    std::vector<std::size_t> linked_;  // Of each voter: how many voters it is linked to, itself included.
};

// The best is first. A node that only hears of workers takes them to outrank the voters, as they usually do.
std::vector<NodeId> successors_in(const ElectionStatus& election) {
    if (!election.successors.empty()) return election.successors;
    std::vector<NodeId> all = election.candidates;
    if (election.ready_workers > 0) all.insert(all.begin(), worker_id);
    return all;
}

NodeId leader_without(const KnownVoter& dead, const Status& status, const ElectionStatus& election, const Mesh& links,
                      const Mesh& mesh) {
    if (links.can_lead_without(election.leader, dead) && links.keeps_support_without(election, dead))
        return election.leader;
    const std::vector<NodeId> all = successors_in(election);
    const auto next = std::ranges::find_if(all, [&](NodeId each) { return mesh.can_lead_without(each, dead); });
    if (next == all.end()) return nobody;
    // Which worker gets a shard depends on where the others have gone.
    return election.shards != 0 && is_worker(status, *next) ? worker_id : *next;
}

// Any k deaths leave a leader if more than k of these nodes keep a majority without k of the voters that they count on.
// Only voters die here, so one such worker is enough.
std::size_t survived_by(const std::vector<NodeId>& nodes, const Status& status, const Mesh& mesh) {
    std::vector<std::size_t> spares;
    std::size_t by_workers = 0;
    for (const NodeId node : nodes) {
        const auto spare = mesh.spare(node);
        if (spare && is_worker(status, node)) by_workers = std::max(by_workers, *spare);
        if (spare) spares.push_back(*spare);
    }
    std::ranges::sort(spares, std::greater<>{});
    std::size_t deaths = 0;
    while (deaths + 1 < spares.size() && spares[deaths + 1] > deaths) ++deaths;
    return std::max(deaths, by_workers);
}

std::size_t survivable_failures(const Status& status, const Mesh& mesh, const std::vector<Death>& deaths) {
    auto voters = mesh.voters() | std::views::transform(&KnownVoter::id) | std::ranges::to<std::vector>();
    std::size_t fewest = voters.size();
    const auto consider = [&](const std::vector<NodeId>& nodes, const auto& survives) {
        const bool survives_one = std::ranges::all_of(deaths, survives);
        fewest = std::min(fewest, std::max<std::size_t>(survived_by(nodes, status, mesh), survives_one ? 1 : 0));
    };
    consider(voters, [](const Death& death) { return death.has_quorum; });
    for (std::size_t i = 0; i < status.elections.size(); ++i) {
        // The candidates of work that fails come and go.
        if (status.is_scheduled(status.elections[i]) || status.elections[i].is_retried) continue;
        if (status.elections[i].is_paused || status.elections[i].is_lock || status.elections[i].may_await_grant())
            continue;
        std::vector<NodeId> able = successors_in(status.elections[i]);
        const NodeId leader = status.elections[i].leader;
        if (leader != nobody && !std::ranges::contains(able, leader)) able.push_back(leader);
        if (!able.empty()) consider(able, [i](const Death& death) { return death.leaders[i] != nobody; });
    }
    return fewest;
}

}  // namespace

Forecast forecast(const Status& status) {
    const Mesh links{status, Mesh::Need::hearing};
    const Mesh mesh{status, Mesh::Need::votes};
    const SilentHosts silent = silent_hosts(status);
    Forecast forecast;
    const auto add_death = [&](const KnownVoter& dead, bool is_voter) {
        Death death{.voter = dead.id};
        death.has_quorum = std::ranges::any_of(
            mesh.voters(), [&](const KnownVoter& voter) { return mesh.can_lead_without(voter.id, dead); });
        for (const ElectionStatus& election : status.elections) {
            const bool may_change = is_voter || election.leader == dead.id;
            const NodeId next = may_change ? leader_without(dead, status, election, links, mesh) : election.leader;
            // The work of a silent leader needs a successor, but the death of another host is not why it moves.
            const bool moves_anyway = next != nobody && election.leader != dead.id && silent.contains(election.leader);
            death.leaders.push_back(moves_anyway ? election.leader : next);
            death.has_quorum |= death.leaders.back() != nobody;
        }
        forecast.deaths.push_back(std::move(death));
    };
    for (const KnownVoter& voter : mesh.voters()) add_death(voter, true);
    forecast.survivable_failures = survivable_failures(status, mesh, forecast.deaths);
    for (const WorkerStatus& worker : status.workers.named) {
        if (!worker.leads.empty()) add_death({.id = worker.id}, false);
    }
    return forecast;
}

}  // namespace bellwether::protocol
