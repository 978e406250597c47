// The forecast of a mesh in virtual time is compared with what happens when the host dies.
#include "protocol/status/forecast.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <random>
#include <set>

#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;
using tests::Cluster;
using tests::ClusterOptions;
using tests::Id;

// What each case begins with; `prepare` must do the same each time.
struct Situation {
    ClusterOptions options;
    std::function<void(Cluster&)> prepare;
};

// Which node leads 3 s after that host has died, as all others say.
Id leader_after(const Situation& situation, Id dead) {
    Cluster cluster{situation.options};
    situation.prepare(cluster);
    cluster.kill(dead);
    cluster.elapse(3s);
    std::set<Id> leaders;
    for (const Id node : cluster.nodes()) {
        if (cluster.runs(node)) leaders.insert(cluster.election(node).leader.value);
    }
    EXPECT_EQ(leaders.size(), 1U);
    return *leaders.begin();
}

// Kills each voter, and compares with what each other node had said. Returns how many more hosts may die.
std::size_t expect_true(const Situation& situation) {
    Cluster cluster{situation.options};
    situation.prepare(cluster);
    std::map<Id, Id> truth;
    for (const Id dead : cluster.nodes()) {
        if (cluster.runs(dead) && cluster.is_voter(dead)) truth[dead] = leader_after(situation, dead);
    }
    std::size_t survivable = 0;
    for (const Id asked : cluster.nodes()) {
        if (!cluster.runs(asked)) continue;
        const Forecast told = forecast(cluster.status(asked));
        survivable = told.survivable_failures;
        for (const Death& death : told.deaths) {
            const auto known = truth.find(death.voter.value);
            if (known == truth.end()) continue;
            EXPECT_EQ(death.leaders.at(0).value, known->second) << "if " << known->first << " dies, says " << asked;
        }
    }
    return survivable;
}

TEST(Forecast, TheNextBestLeadsWhenTheLeaderDies) {
    EXPECT_EQ(expect_true({{.nodes = 3}, [](Cluster& cluster) { cluster.elapse(2s); }}), 1U);
    EXPECT_EQ(expect_true({{.nodes = 5}, [](Cluster& cluster) { cluster.elapse(2s); }}), 2U);
}

TEST(Forecast, TwoVotersSurviveNothing) {
    EXPECT_EQ(expect_true({{.nodes = 2}, [](Cluster& cluster) { cluster.elapse(2s); }}), 0U);
}

TEST(Forecast, ADeadNodeIsOneFailureLess) {
    EXPECT_EQ(expect_true({{.nodes = 5, .asleep = {4}}, [](Cluster& cluster) { cluster.elapse(2s); }}), 1U);
    EXPECT_EQ(expect_true({{.nodes = 3, .asleep = {3}}, [](Cluster& cluster) { cluster.elapse(2s); }}), 0U);
}

TEST(Forecast, WithoutAQuorumNothingIsSurvived) {
    Cluster cluster{{.nodes = 3, .asleep = {2, 3}}};
    cluster.elapse(2s);
    const Forecast told = forecast(cluster.status(1));
    EXPECT_EQ(told.survivable_failures, 0U);
    for (const Death& death : told.deaths) EXPECT_FALSE(death.has_quorum);
}

TEST(Forecast, AWitnessVotesAndDoesNotLead) {
    const Situation witness{{.nodes = 3, .priorities = {{1, 0}}}, [](Cluster& cluster) { cluster.elapse(2s); }};
    EXPECT_EQ(expect_true(witness), 1U);
    const Situation two{{.nodes = 3, .priorities = {{1, 0}, {2, 0}}}, [](Cluster& cluster) { cluster.elapse(2s); }};
    EXPECT_EQ(expect_true(two), 0U);
}

TEST(Forecast, ADrainedNodeDoesNotLead) {
    const Situation drained{{.nodes = 3}, [](Cluster& cluster) {
                                cluster.elapse(2s);
                                cluster.drain(3, 1h);
                                cluster.elapse(1s);
                            }};
    EXPECT_EQ(expect_true(drained), 1U);
    const Situation both{{.nodes = 3}, [](Cluster& cluster) {
                             cluster.elapse(2s);
                             cluster.drain(3, 1h);
                             cluster.elapse(1s);
                             cluster.drain(1, 1h);
                             cluster.elapse(1s);
                         }};
    EXPECT_EQ(expect_true(both), 0U);
}

TEST(Forecast, ANodeThatHasSteppedDownLeadsIfNoOtherOneCan) {
    const Situation stepped_down{{.nodes = 3, .priorities = {{1, 0}}}, [](Cluster& cluster) {
                                     cluster.elapse(2s);
                                     cluster.stepdown(3, 1h);
                                     cluster.elapse(1s);
                                 }};
    EXPECT_EQ(expect_true(stepped_down), 1U);
}

TEST(Forecast, AnObserverTellsTheSame) {
    const Situation observed{{.nodes = 4, .observers = {4}}, [](Cluster& cluster) { cluster.elapse(2s); }};
    EXPECT_EQ(expect_true(observed), 1U);
}

TEST(Forecast, LinksThatAreDownCount) {
    // Node 5 leads by 3 and 4 alone, so it loses its majority with either of them.
    const Situation cut{{.nodes = 5}, [](Cluster& cluster) {
                            cluster.cut(5, 1);
                            cluster.cut(5, 2);
                            cluster.elapse(2s);
                        }};
    Cluster cluster{cut.options};
    cut.prepare(cluster);
    ASSERT_EQ(cluster.election(3).leader.value, 5);
    const Forecast told = forecast(cluster.status(3));
    EXPECT_EQ(told.deaths.at(3).leaders.at(0).value, 3);  // Node 4 dies.
    EXPECT_EQ(leader_after(cut, 4), 3);
    EXPECT_EQ(told.survivable_failures,
              1U);  // Without 3 and 4, nodes 1 and 2 are left with a node that they do not reach.
}

TEST(Forecast, AnElectionInWhichOneHostStandsDiesWithThatHost) {
    const auto stand_on = [](const std::vector<Id>& hosts) {
        return Situation{{.nodes = 3, .election = {.candidate = Candidacy::session}}, [hosts](Cluster& cluster) {
                             cluster.elapse(2s);
                             for (const Id host : hosts) cluster.campaign(host);
                             cluster.elapse(2s);
                         }};
    };
    EXPECT_EQ(expect_true(stand_on({2})), 0U);
    EXPECT_EQ(expect_true(stand_on({2, 1})), 1U);
    EXPECT_EQ(expect_true(stand_on({})), 1U);  // There is nothing to lose but the quorum.
}

TEST(Forecast, OfNoMeshAtAllIsNoGood) { EXPECT_EQ(forecast(Status{}).survivable_failures, 0U); }

// A mesh in which any two voters may be cut off from each other, and what is left of it when some of them die.
struct Graph {
    std::size_t voters{};
    std::vector<std::vector<bool>> linked;

    [[nodiscard]] bool has_leader_without(unsigned dead) const {
        for (std::size_t node = 0; node < voters; ++node) {
            std::size_t majority = 1;
            for (std::size_t other = 0; other < voters; ++other) {
                if (other != node && linked[node][other] && (dead >> other & 1U) == 0) ++majority;
            }
            if ((dead >> node & 1U) == 0 && majority > voters / 2) return true;
        }
        return false;
    }

    [[nodiscard]] std::size_t survivable() const {
        std::size_t fewest = voters;
        for (unsigned dead = 0; dead < 1U << voters; ++dead) {
            const auto deaths = static_cast<std::size_t>(__builtin_popcount(dead));
            if (!has_leader_without(dead)) fewest = std::min(fewest, deaths == 0 ? 0 : deaths - 1);
        }
        return fewest;
    }

    [[nodiscard]] Status status() const {
        Status status{.self = {1}, .voter = true, .lease = 300ms, .voters = voters, .quorum = voters / 2 + 1};
        ElectionStatus election;
        for (std::size_t node = 0; node < voters; ++node) {
            election.candidates.push_back({static_cast<std::uint16_t>(node + 1)});
            if (node == 0) continue;
            PeerStatus peer{.id = {static_cast<std::uint16_t>(node + 1)}, .voter = true, .votes = true};
            if (linked[0][node]) peer.heard_ago = 10ms;
            for (std::size_t other = 0; other < voters; ++other) {
                if (linked[node][other]) peer.hears.push_back({static_cast<std::uint16_t>(other + 1)});
            }
            status.peers.push_back(peer);
        }
        status.elections = {election};
        return status;
    }
};

TEST(Forecast, NeverPromisesMoreThanIsTrueWhicheverLinksAreDown) {
    std::mt19937 random{7};
    std::size_t exact = 0;
    for (int round = 0; round < 300; ++round) {
        Graph graph{.voters = 3 + random() % 5, .linked = {}};
        graph.linked.assign(graph.voters, std::vector<bool>(graph.voters));
        for (std::size_t one = 0; one < graph.voters; ++one) {
            for (std::size_t other = 0; other < one; ++other) {
                graph.linked[one][other] = graph.linked[other][one] = other == 0 || random() % 5 != 0;
            }
        }
        const std::size_t told = forecast(graph.status()).survivable_failures;
        EXPECT_LE(told, graph.survivable());
        exact += told == graph.survivable() ? 1 : 0;
    }
    EXPECT_GT(exact, 250U);
}

TEST(Forecast, OfALargeMeshIsQuick) {
    Graph graph{.voters = 301, .linked = std::vector<std::vector<bool>>(301, std::vector<bool>(301, true))};
    EXPECT_EQ(forecast(graph.status()).survivable_failures, 150U);
}

}  // namespace
}  // namespace bellwether::protocol
