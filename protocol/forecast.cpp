#include "protocol/forecast.hpp"

#include <algorithm>
#include <functional>
#include <optional>

#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

struct KnownVoter {
    NodeId id{};
    bool votes{};
    bool is_known{};              // Its word on which nodes it hears is fresh.
    std::vector<NodeId> hears{};  // Sorted.

    [[nodiscard]] bool hears_node(NodeId other) const { return std::binary_search(hears.begin(), hears.end(), other); }
};

// A quarantine ends by itself within the time that an election takes; new state may stay for as long as a host is down.
bool will_vote(const PeerStatus& peer) { return (peer.votes || peer.quarantine) && !peer.new_state && !peer.leaving; }

std::vector<KnownVoter> voters_of(const Status& status) {
    std::vector<KnownVoter> voters;
    KnownVoter self{.id = status.self, .votes = !status.new_state && !status.leaving, .is_known = true};
    for (const PeerStatus& peer : status.peers) {
        const bool heard = status.hears(peer);
        if (heard) self.hears.push_back(peer.id);
        if (!peer.voter) continue;
        voters.push_back({.id = peer.id, .votes = will_vote(peer), .is_known = heard, .hears = peer.hears});
    }
    if (status.voter) voters.push_back(std::move(self));
    for (KnownVoter& voter : voters) std::sort(voter.hears.begin(), voter.hears.end());
    std::sort(voters.begin(), voters.end(), [](const KnownVoter& a, const KnownVoter& b) { return a.id < b.id; });
    return voters;
}

// Which voters are linked to a majority.
class Mesh {
public:
    // A leader that goes on needs only to be heard. A candidate needs votes.
    enum class Need : std::uint8_t { hearing, votes };

    Mesh(const Status& status, Need need)
        : status_(status),
          need_(need),
          voters_(voters_of(status)),
          quorum_(status.quorum),
          serving_(serving_voters(status)) {
        for (const KnownVoter& voter : voters_) {
            linked_.push_back(1 + static_cast<std::size_t>(
                                      std::count_if(voters_.begin(), voters_.end(),
                                                    [&](const KnownVoter& other) { return counts_on(voter, other); })));
        }
    }

    [[nodiscard]] const std::vector<KnownVoter>& voters() const { return voters_; }

    // How many of the voters that are linked to this one may die before it lacks a majority; nothing if it lacks one
    // now.
    [[nodiscard]] std::optional<std::size_t> spare(NodeId node) const {
        if (is_worker(status_, node)) {
            const std::size_t reached = reached_by_worker(node, nobody);
            return reached < quorum_ ? std::nullopt : std::optional{reached - quorum_};
        }
        const KnownVoter* voter = find(node);
        if (voter == nullptr || !voter->votes || linked(*voter) < quorum_) return std::nullopt;
        return linked(*voter) - quorum_;
    }

    [[nodiscard]] bool can_lead_without(NodeId node, const KnownVoter& dead) const {
        if (is_worker(status_, node)) return node != dead.id && reached_by_worker(node, dead.id) >= quorum_;
        const KnownVoter* voter = find(node);
        return voter != nullptr && voter->votes && voter->id != dead.id &&
               linked(*voter) >= quorum_ + (counts_on(*voter, dead) ? 1 : 0);
    }

private:
    // A worker has no vote of its own. Those that wait are taken to reach each voter that serves workers.
    [[nodiscard]] std::size_t reached_by_worker(NodeId id, NodeId dead) const {
        const WorkerStatus* worker = named_worker(status_, id);
        return static_cast<std::size_t>(std::ranges::count_if(serving_, [&](NodeId voter) {
            const bool is_missed = worker != nullptr && (std::ranges::count(worker->misses, voter) > 0 ||
                                                         (worker->is_awaited && voter == status_.self));
            return voter != dead && !is_missed && find(voter)->votes && can_vote_for(*find(voter), {.id = id});
        }));
    }

    [[nodiscard]] const KnownVoter* find(NodeId node) const {
        const auto place = std::lower_bound(voters_.begin(), voters_.end(), node,
                                            [](const KnownVoter& voter, NodeId id) { return voter.id < id; });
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
    std::vector<NodeId> serving_;
    std::vector<std::size_t> linked_;  // Of each voter: how many voters it is linked to, itself included.
};

// The best is first, and `worker_id` is there once for each worker that waits. Workers usually outrank the voters.
std::vector<NodeId> successors_in(const Status& status, const ElectionStatus& election) {
    std::vector<NodeId> all = election.candidates;
    all.insert(all.begin(), std::min(election.ready_workers, status.voters), worker_id);
    return all;
}

NodeId leader_without(const KnownVoter& dead, const Status& status, const ElectionStatus& election, const Mesh& links,
                      const Mesh& mesh) {
    if (links.can_lead_without(election.leader, dead)) return election.leader;
    const std::vector<NodeId> all = successors_in(status, election);
    const auto next = std::ranges::find_if(all, [&](NodeId each) { return mesh.can_lead_without(each, dead); });
    return next == all.end() ? nobody : *next;
}

// Any k deaths leave a leader if more than k of these nodes keep a majority without k of the voters that they count on.
std::size_t survived_by(const std::vector<NodeId>& nodes, const Mesh& mesh) {
    std::vector<std::size_t> spares;
    for (const NodeId node : nodes) {
        if (const auto spare = mesh.spare(node)) spares.push_back(*spare);
    }
    std::sort(spares.begin(), spares.end(), std::greater<>{});
    std::size_t deaths = 0;
    while (deaths + 1 < spares.size() && spares[deaths + 1] > deaths) ++deaths;
    return deaths;
}

std::size_t survivable_failures(const Status& status, const Mesh& mesh, const std::vector<Death>& deaths) {
    std::vector<NodeId> voters;
    for (const KnownVoter& voter : mesh.voters()) voters.push_back(voter.id);
    std::size_t fewest = voters.size();
    const auto consider = [&](const std::vector<NodeId>& nodes, const auto& survives) {
        const bool survives_one = std::all_of(deaths.begin(), deaths.end(), survives);
        fewest = std::min(fewest, std::max<std::size_t>(survived_by(nodes, mesh), survives_one ? 1 : 0));
    };
    consider(voters, [](const Death& death) { return death.has_quorum; });
    for (std::size_t i = 0; i < status.elections.size(); ++i) {
        // The candidates of work that fails come and go.
        if (status.is_scheduled(status.elections[i]) || status.elections[i].is_retried) continue;
        std::vector<NodeId> able = successors_in(status, status.elections[i]);
        const NodeId leader = status.elections[i].leader;
        if (leader != nobody && std::find(able.begin(), able.end(), leader) == able.end()) able.push_back(leader);
        if (!able.empty()) consider(able, [i](const Death& death) { return death.leaders[i] != nobody; });
    }
    return fewest;
}

}  // namespace

Forecast forecast(const Status& status) {
    const Mesh links{status, Mesh::Need::hearing};
    const Mesh mesh{status, Mesh::Need::votes};
    Forecast forecast;
    std::vector<KnownVoter> hosts = mesh.voters();
    for (const WorkerStatus& worker : status.workers.named) {
        if (!worker.leads.empty()) hosts.push_back({.id = worker.id});
    }
    for (const KnownVoter& dead : hosts) {
        Death death{.voter = dead.id};
        death.has_quorum = std::any_of(mesh.voters().begin(), mesh.voters().end(),
                                       [&](const KnownVoter& voter) { return mesh.can_lead_without(voter.id, dead); });
        for (const ElectionStatus& election : status.elections) {
            death.leaders.push_back(leader_without(dead, status, election, links, mesh));
            death.has_quorum |= death.leaders.back() != nobody;
        }
        forecast.deaths.push_back(std::move(death));
    }
    forecast.survivable_failures = survivable_failures(status, mesh, forecast.deaths);
    return forecast;
}

}  // namespace bellwether::protocol
