// A set of shards in all that `status` and `forecast` print.
#include "tools/cli/status/shard_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/base/shards.hpp"
#include "protocol/findings/work_state.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/status/forecast_table.hpp"
#include "tools/cli/status/status_tables.hpp"
#include "tools/cli/status/summary.hpp"

namespace bellwether::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// Three hosts share 12 shards, and the file has a table for the set.
class ASetOfShards : public ::testing::Test {
protected:
    ASetOfShards() {
        status.shard_sets = {{.name = orders, .shards = 12}};
        status.elections.push_back({.name = orders, .candidate = protocol::Candidacy::session});
        for (std::uint16_t shard = 0; shard < 12; ++shard) {
            const auto host = [&](int place) { return protocol::NodeId{static_cast<std::uint16_t>(place % 3 + 1)}; };
            status.elections.push_back({.name = shard_name(orders, shard),
                                        .leader = host(shard),
                                        .token = {1001},
                                        .candidate = protocol::Candidacy::session,
                                        .candidates = {host(shard), host(shard + 1 + shard / 3 % 2)},
                                        .shards = 12});
            status.shard_sets[0].owners.push_back(host(shard));
        }
        complete_sets(status);
    }

    void lose(std::size_t shard) { status.shard_sets[0].owners.at(shard) = status.elections.at(2 + shard).leader = {}; }
    [[nodiscard]] std::vector<Account> accounts() const { return {{"alpha", StatusReply{status}}}; }
    [[nodiscard]] std::string elections(const std::optional<protocol::ElectionName>& chosen = {}) const {
        return election_table(status, nullptr, {}, false, chosen);
    }

    const protocol::ElectionName orders = *protocol::ElectionName::parse("orders");
    protocol::Status status = protocol::seen_mesh();
};

TEST_F(ASetOfShards, IsOneLine) {
    EXPECT_EQ(shard_table(status, {}),
              "SET     SIZE       OWNERS\norders  12 shards  alpha has 4, bravo has 4, charlie has 4\n");
    EXPECT_THAT(elections(), Not(HasSubstr("orders")));
    const protocol::Summary summary = summary_of(accounts(), nullptr);
    EXPECT_EQ(summary.facts(), "alpha leads \"default\"; 12 shards have an owner; 3 of 3 voters are up");
    EXPECT_TRUE(summary.idle.empty());
    EXPECT_EQ(mesh_status(accounts(), orders), exit_done);
}

TEST_F(ASetOfShards, NamesAnIdleHostWith0) {
    std::ranges::replace(status.shard_sets[0].owners, protocol::NodeId{2}, protocol::NodeId{1});
    EXPECT_THAT(shard_table(status, {}), HasSubstr("  alpha has 8, bravo has 0, charlie has 4\n"));
}

TEST_F(ASetOfShards, LacksTheOwnerOfAShardWhoseNameIsTaken) {
    status.elections[2].shards = 0;
    complete_sets(status);
    EXPECT_THAT(summary_of(accounts(), nullptr).facts(), HasSubstr("1 of 12 shards has no owner"));
    EXPECT_EQ(mesh_status(accounts(), orders), exit_unknown);
}

TEST_F(ASetOfShards, NamesThoseWithoutAnOwner) {
    lose(2);
    lose(5);
    EXPECT_THAT(shard_table(status, {}),
                HasSubstr("  alpha has 4, bravo has 4, charlie has 2; no owner for shards 2 and 5\n"));
    EXPECT_THAT(summary_of(accounts(), nullptr).facts(), HasSubstr("2 of 12 shards have no owner"));
    EXPECT_EQ(label_without_leader(status), "2 shards of orders");
    EXPECT_EQ(mesh_status(accounts(), orders), exit_unknown);
    const auto named = [](const char* name) { return *protocol::ElectionName::parse(name); };
    EXPECT_EQ(status.label_of({named("a"), named("b"), named("c"), named("orders-2"), named("orders-5")}),
              "2 shards of orders, a and 2 more");
    std::vector<std::string> owners(256);
    owners[0] = "a";
    EXPECT_EQ(protocol::shares_text(owners), "a has 1; no owner for shards 1, 2, 3, 4, 5, 6, 7 and 248 more");
}

TEST_F(ASetOfShards, ThatRunsNowhereHasNoCandidateOrIsAMissingService) {
    for (std::size_t shard = 0; shard < 12; ++shard) {
        lose(shard);
        status.elections[2 + shard].candidates.clear();
    }
    EXPECT_THAT(shard_table(status, {}), HasSubstr("12 shards  no candidate\n"));
    EXPECT_EQ(summary_of(accounts(), nullptr).idle, std::vector<std::string>{"12 shards of orders"});
    for (std::size_t shard = 0; shard < 12; ++shard) status.elections[2 + shard].service = protocol::Service::wanted;
    EXPECT_THAT(shard_table(status, {}), HasSubstr("12 shards  service gone\n"));
}

TEST_F(ASetOfShards, ListsEachOwnerWhenItIsChosen) {
    std::swap(status.elections[3], status.elections[12]);
    EXPECT_THAT(elections(orders), ::testing::ContainsRegex("orders-9 +alpha[^\n]*\norders-10 +bravo"));
    const std::string third = elections(shard_name(orders, 3));
    EXPECT_THAT(third, HasSubstr("orders-3"));
    EXPECT_THAT(third, Not(HasSubstr("orders-4")));
}

TEST_F(ASetOfShards, HidesNoElectionThatOnlyHasSuchAName) {
    for (const char* name : {"web-1", "orders-99"}) {
        status.elections.push_back({.name = *protocol::ElectionName::parse(name), .leader = {2}});
        complete_sets(status);
        EXPECT_THAT(elections(), HasSubstr(name));
    }
}

TEST_F(ASetOfShards, GivesWayToItsNameWhileThatIsLed) {
    status.elections[1].leader = {2};
    EXPECT_EQ(shard_table(status, {}), "");
    EXPECT_THAT(elections(), HasSubstr("orders    bravo"));
}

TEST_F(ASetOfShards, HasItsNextSharesInTheForecast) {
    EXPECT_THAT(forecast_table(status, *forecast_of(status), {}),
                HasSubstr("alpha        bravo leads default; shares of orders: bravo has 6, charlie has 6\n"));
    status.elections[2].candidates = {{1}};
    EXPECT_THAT(
        forecast_table(status, *forecast_of(status), {}),
        HasSubstr("no node leads orders-0; bravo leads default; shares of orders: bravo has 5, charlie has 6\n"));
}

TEST_F(ASetOfShards, IsNoElectionForACommandThatTakesOne) {
    EXPECT_THAT(why_unknown({&status}, orders), HasSubstr("a set of 12 shards: name one, as in --election orders-0"));
    EXPECT_EQ(why_unknown({&status}, shard_name(orders, 11)), "");
    EXPECT_EQ(why_unknown({&status}, shard_name(orders, 12)),
              "no election \"orders-12\" is known; there are default, orders-0 to orders-11");
}

TEST(ShardsOfWorkers, NameAFewOwnersAndCountMany) {
    const auto table_of = [](std::uint16_t workers, std::uint16_t shards) {
        return shard_table(as_received(protocol::seen_with_shards_on(workers, shards)), {});
    };
    EXPECT_THAT(table_of(3, 7), HasSubstr("  w0 has 3, w1 has 2, w2 has 2\n"));
    EXPECT_THAT(table_of(20, 256), HasSubstr("  20 workers with 12 or 13 each\n"));
    EXPECT_THAT(table_of(200, 24), HasSubstr("  200 workers with 0 or 1 each\n"));
}

TEST(ShardsOfWorkers, HaveOneRowInTheForecastAndNoFinding) {
    const protocol::Status status = as_received(protocol::seen_with_shards_on(200, 256));
    EXPECT_EQ(codes_found(status), "");
    EXPECT_EQ(forecast_table(status, forecast_of(status).value(), {}), R"(IF IT FAILS         THEN
alpha               bravo leads default
bravo               no change
charlie             no change
web-1               a worker leads indexer
any of 200 workers  workers take over 1 or 2 shards of orders
)");
}

TEST(ShardsOfWorkers, AreNotLedForAWorkerThatTheVotersTurnAway) {
    protocol::Status status = protocol::seen_by_worker();
    EXPECT_EQ(mesh_status({{"web-2", StatusReply{status}}}, {}), exit_done);
    status.quorum_linked = false;
    EXPECT_EQ(mesh_status({{"web-2", StatusReply{status}}}, {}), exit_unknown);
}

}  // namespace
}  // namespace bellwether::cli
