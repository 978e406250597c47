// What the status of each kind of host says of workers that run, and what follows from it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/local/status_codec.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class StatusOfWorkers : public ::testing::Test {
protected:
    static constexpr Id observer = 4;

    void run_on(Id host, std::uint16_t shards = 4) {
        for (std::uint16_t shard = 0; shard < shards; ++shard) {
            mesh.campaign(host, {.election = "orders-" + std::to_string(shard), .is_service = true, .shards = shards});
        }
    }

    Id add(const std::string& name, std::uint16_t shards = 4) {
        const Id worker = mesh.add_worker(name);
        run_on(worker, shards);
        return worker;
    }

    // As a program receives it.
    [[nodiscard]] Status status(Id host) const {
        return decode_status(encode_status(1, mesh.status(host), {}, "1")).value();
    }

    [[nodiscard]] std::vector<std::string> names(Id host, std::vector<NodeId> ShardSet::* list) const {
        const Status seen = status(host);
        return seen.names_of(seen.shard_sets.at(0).*list);
    }

    // "" if there is none.
    [[nodiscard]] std::string finding(Id host, const std::string& code) const {
        const Findings found = findings(status(host));
        const auto first = std::ranges::find(found, code, &Finding::code);
        return first == found.end() ? "" : std::string{to_string(first->severity)} + ": " + first->sentence;
    }

    [[nodiscard]] std::string heir_of(const std::string& leader) const {
        return forecast_of(status(1)).value().heir_of(leader, "default");
    }

    WorkerMesh mesh{{.nodes = 4, .observers = {observer}, .keeps_story = false}};
};

TEST_F(StatusOfWorkers, NamesTheOwnersOnEachKindOfHost) {
    const Id first = add("w1");
    add("w2");
    mesh.elapse(5s);
    for (const Id host : {Id{1}, observer, first}) {
        EXPECT_THAT(names(host, &ShardSet::owners), UnorderedElementsAre("w1", "w1", "w2", "w2")) << host;
        EXPECT_THAT(names(host, &ShardSet::hosts), UnorderedElementsAre("w1", "w2")) << host;
    }
    EXPECT_EQ(forecast_of(status(1)).value().heir_of("w1", "orders-0"),
              names(1, &ShardSet::owners).front() == "w1" ? "a worker" : "w1");
}

TEST_F(StatusOfWorkers, CountsAWorkerWithoutAShareAmongTheHosts) {
    for (const char* name : {"w1", "w2", "w3"}) add(name, 2);
    mesh.elapse(5s);
    EXPECT_THAT(names(1, &ShardSet::hosts), UnorderedElementsAre("w1", "w2", "w3"));
}

TEST_F(StatusOfWorkers, NotesThatTheVotersStandBy) {
    run_on(1);
    run_on(2);
    mesh.elapse(3s);
    EXPECT_THAT(names(3, &ShardSet::standing_by), IsEmpty());
    add("w1");
    mesh.elapse(10s);
    EXPECT_THAT(names(3, &ShardSet::hosts), ElementsAre("w1"));
    EXPECT_THAT(status(3).shard_sets.at(0).standing_by, ElementsAre(NodeId{1}, NodeId{2}));
    EXPECT_THAT(finding(3, "voters_stand_by"), ::testing::StartsWith("info: the workers take the set \"orders\": "));
}

TEST_F(StatusOfWorkers, NamesThoseThatWaitWithAnotherCount) {
    add("w1");
    mesh.elapse(5s);
    const Id second = add("w2", 6);
    add("w3", 6);
    mesh.elapse(1s);
    const std::string sentence = "warning: orders is led as 4 shards, so it does not start as 6 shards on w2";
    EXPECT_EQ(finding(1, "shard_counts_differ"), sentence + " and w3");
    EXPECT_EQ(finding(second, "shard_counts_differ"), sentence);
}

TEST_F(StatusOfWorkers, SaysWhyAYoungOneHasNoShare) {
    add("old");
    mesh.elapse(60s);
    for (int time = 0; time < 3; ++time) {
        const Id worker = add("young-" + std::to_string(time));
        mesh.elapse(3s);
        if (time < 2) mesh.kill(worker);
    }
    EXPECT_THAT(finding(1, "young_workers_wait"), HasSubstr("info: the shares of \"orders\" are uneven"));
    mesh.elapse(30s);
    EXPECT_EQ(finding(1, "young_workers_wait"), "");
}

TEST_F(StatusOfWorkers, ForecastsTheSuccessorByItsPriority) {
    const Working leader = mesh.join("w1");
    mesh.join("low", {.priority = 5});
    EXPECT_EQ(heir_of("w1"), "low");
    mesh.campaign(2);
    mesh.elapse(1s);
    EXPECT_EQ(heir_of("w1"), status(1).name_of({2}));
    const Working high = mesh.join("high", {.priority = 500});
    EXPECT_EQ(heir_of("w1"), "high");
    mesh.kill(leader.host);
    mesh.elapse_until(acts(high.session));
}

TEST_F(StatusOfWorkers, ForecastsByTheirLinksWhatTheLossOfAVoterDoes) {
    const Working leader = mesh.join("w1");
    EXPECT_EQ(forecast_of(status(1)).value().survivable_failures, 1U);
    mesh.cut(leader.host, 3);
    mesh.elapse(1s);
    EXPECT_EQ(forecast_of(status(1)).value().survivable_failures, 0U);
    const Working other = mesh.join("w2");
    const MeshForecast forecast = forecast_of(status(1)).value();
    EXPECT_EQ(forecast.survivable_failures, 1U);
    EXPECT_EQ(forecast.heir_of(status(1).name_of({2}), "default"), "w2");
    mesh.kill(2);
    mesh.elapse_until(acts(other.session));
}

TEST_F(StatusOfWorkers, HearsOfAProcessThatHasFrozen) {
    const Working leader = mesh.join("w1");
    const std::vector<WorkEnd> ends{{.token = mesh.token(leader), .froze = true}};
    mesh.hush(leader.session);
    mesh.elapse(10s);
    mesh.elapse_until(nobody_leads());
    EXPECT_EQ(mesh.last<WorkerHeartbeat>(leader.host, 1).ends, ends);
}

}  // namespace
}  // namespace bellwether::tests
