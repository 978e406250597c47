#include "node/workers/rosters.hpp"

#include <gtest/gtest.h>

#include "node/config/setup.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::MeshId;
using protocol::NodeId;
using protocol::RosterVoter;

class RostersOfAWorker : public ::testing::Test {
protected:
    static RosterVoter voter(std::uint16_t id, const std::string& host = "h", const std::string& key = "k") {
        return {.id = {id}, .name = "n" + std::to_string(id), .host = host, .port = 7103, .public_keys = {key}};
    }

    // The lease tells the rosters apart.
    void supply(std::uint16_t sender, std::chrono::seconds lease,
                std::vector<RosterVoter> voters = {voter(1), voter(2), voter(3)}, MeshId mesh = {7}) {
        const protocol::Roster roster{.params = {.lease = lease}, .session_timeout = 30s, .voters = std::move(voters)};
        rosters.take({{sender},
                      mesh,
                      {static_cast<std::uint64_t>(lease.count())},
                      std::make_shared<const protocol::Roster>(roster)});
    }

    [[nodiscard]] protocol::Setup setup() const { return rosters.complete(setup_of_worker(file, "web", {1})); }
    [[nodiscard]] protocol::Duration lease() const { return setup().params.lease; }
    [[nodiscard]] std::string places() const {
        std::string text;
        for (const RosterVoter& place : rosters.places()) {
            text += (text.empty() ? "" : " ") + place.name + "@" + place.host + ":";
            for (const std::string& key : place.public_keys) text += key;
        }
        return text;
    }

    Config file;
    Rosters rosters{{voter(1), voter(2), voter(3)}, {}};
};

TEST_F(RostersOfAWorker, ChangeOnceWhileAFileIsRolledOut) {
    supply(1, 1s);
    EXPECT_EQ(lease(), 1s);
    supply(2, 2s);
    EXPECT_EQ(lease(), 1s);
    supply(3, 1s);
    EXPECT_EQ(lease(), 1s);
    supply(3, 2s);
    EXPECT_EQ(lease(), 2s);
    supply(1, 1s);
    EXPECT_EQ(lease(), 2s);
}

TEST_F(RostersOfAWorker, OfAnotherMeshAreDroppedAndIgnored) {
    supply(1, 9s, {voter(1), voter(8)}, MeshId{8});
    supply(2, 1s);
    rosters.set_mesh(MeshId{7});
    EXPECT_EQ(lease(), 1s);
    supply(1, 9s, {voter(1), voter(8)}, MeshId{8});
    supply(3, 9s, {voter(1), voter(8)}, MeshId{8});
    EXPECT_EQ(lease(), 1s);
    EXPECT_EQ(places(), "n1@h:k n2@h:k n3@h:k");
}

TEST_F(RostersOfAWorker, OfANewVoterCountUntilItTurnsOutToBeOfAnotherMesh) {
    rosters.set_mesh(MeshId{7});
    supply(1, 1s);
    for (const MeshId mesh : {MeshId{}, MeshId{8}}) {
        supply(2, 9s, {voter(2), voter(3)}, mesh);
        supply(3, 9s, {voter(2), voter(3)}, mesh);
        EXPECT_EQ(lease(), mesh == MeshId{} ? 9s : 1s);
    }
}

TEST_F(RostersOfAWorker, GiveEachAddressOfAVoterWithAllItsKeys) {
    supply(1, 1s, {voter(1, "inner", "K"), voter(2), voter(3)});
    supply(2, 2s, {voter(1), voter(2), voter(3), voter(4)});
    EXPECT_EQ(places(), "n1@inner:Kk n2@h:k n3@h:k n1@h:Kk n4@h:k");
    EXPECT_EQ(setup().voters(), (std::vector<NodeId>{{1}, {2}, {3}, {4}}));
    EXPECT_EQ(setup().own().name, "web");
}

TEST_F(RostersOfAWorker, OfVotersThatHaveLeftCountNoMoreButTheFileIsStillDialed) {
    for (const int sender : {1, 2, 3}) supply(static_cast<std::uint16_t>(sender), 1s);
    supply(4, 2s, {voter(4)});
    EXPECT_EQ(lease(), 1s);
    EXPECT_FALSE(rosters.is_retired({1}));
    rosters.set_list({{4}});
    EXPECT_EQ(lease(), 2s);
    EXPECT_TRUE(rosters.is_retired({1}));
    EXPECT_EQ(places(), "n4@h:k n1@h:k n2@h:k n3@h:k");
}

TEST_F(RostersOfAWorker, OfTheLifeBeforeAreDialedUntilOneArrives) {
    rosters = Rosters{{voter(1)}, {voter(5), voter(6)}};
    EXPECT_EQ(places(), "n1@h:k n5@h:k n6@h:k");
    supply(5, 1s, {voter(5)});
    EXPECT_EQ(places(), "n5@h:k n1@h:k");
}

TEST_F(RostersOfAWorker, GiveTheTimeoutOfSessionsUnlessTheFileHasAnother) {
    supply(1, 1s);
    EXPECT_EQ(setup().session_timeout, 30s);
    file.local.session_timeout = 5s;
    EXPECT_EQ(setup().session_timeout, 5s);
}

}  // namespace
}  // namespace bellwether::node
