// docs/internals/rules.md 16.5: a service whose processes are stopped cleanly, one host soon after the other, has not
// failed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::ElementsAre;

enum class On : std::uint8_t { voters, workers };

// Two hosts run a set of shards.
class TwoHosts {
public:
    explicit TwoHosts(On kind) {
        for (const Id voter : {Id{2}, Id{3}}) {
            const Id host = kind == On::voters ? voter : mesh.add_worker("w" + std::to_string(voter));
            std::vector<SessionId>& sessions = sessions_.emplace_back();
            for (const char* shard : {"orders-0", "orders-1", "orders-2", "orders-3"}) {
                sessions.push_back(mesh.campaign(host, {.election = shard, .is_service = true, .shards = 4}));
            }
        }
        mesh.elapse(3s);
    }

    // One shard after the other, as their commands end.
    void stop(std::size_t host, Duration apart) {
        for (const SessionId session : sessions_.at(host)) {
            mesh.resign(session, mesh.acts(session) ? SessionResign{.exit_status = 143} : SessionResign{});
            mesh.elapse(apart);
        }
    }

    void kill(std::size_t host) {
        for (const SessionId session : sessions_.at(host)) mesh.kill_process(session);
    }

    // What the voters know of the shards, once the mesh is quiet.
    [[nodiscard]] std::set<std::string_view> services() {
        mesh.elapse(2s);
        std::set<std::string_view> all;
        for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
            for (const ElectionStatus& election : mesh.status(voter).elections) {
                if (election.set == "orders") all.insert(to_string(election.service));
            }
        }
        return all;
    }

    WorkerMesh mesh{{.keeps_story = false}};

private:
    std::vector<std::vector<SessionId>> sessions_;
};

class AServiceThatIsStopped : public ::testing::TestWithParam<On> {};

TEST_P(AServiceThatIsStopped, IsNotGoneThoughItsHostsStopAtTheSameTime) {
    for (unsigned seed = 0; seed < 20; ++seed) {
        std::mt19937 random{seed};
        const auto any_span = [&](unsigned doublings) { return Duration{100us} * (1U << random() % doublings); };
        TwoHosts hosts{GetParam()};
        for (const Id from : hosts.mesh.nodes()) {
            for (const Id to : hosts.mesh.nodes()) hosts.mesh.delay(from, to, any_span(7));
        }
        hosts.stop(0, any_span(8));
        hosts.mesh.elapse(any_span(11));
        hosts.stop(1, any_span(8));
        EXPECT_THAT(hosts.services(), ElementsAre("stopped")) << "seed " << seed;
    }
}

TEST_P(AServiceThatIsStopped, IsGoneIfItsLastProcessIsKilled) {
    TwoHosts hosts{GetParam()};
    hosts.stop(0, 1ms);
    hosts.mesh.elapse(3s);
    hosts.kill(1);
    EXPECT_THAT(hosts.services(), ElementsAre("wanted"));
}

INSTANTIATE_TEST_SUITE_P(On, AServiceThatIsStopped, ::testing::Values(On::voters, On::workers),
                         [](const auto& kind) { return kind.param == On::voters ? "Voters" : "Workers"; });

}  // namespace
}  // namespace bellwether::tests
