#include "node/config/setup.hpp"

#include <grp.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

TEST(ErrorsOnThisHost, AreNoneWithoutAGroupOrWithOneThatExists) {
    EXPECT_TRUE(errors_on_this_host(parsed(with(""))).empty());
    const group* own = ::getgrgid(::getegid());
    if (own == nullptr) GTEST_SKIP() << "the group of this user has no name";
    const std::string name = own->gr_name;
    EXPECT_TRUE(errors_on_this_host(parsed(with("[local]\ngroup = \"" + name + "\"\n"))).empty());
    EXPECT_EQ(find_group(name), ::getegid());
}

TEST(ErrorsOnThisHost, TellOfAGroupThatIsMissingWhereTheFileNamesIt) {
    const Config config = parsed(with("[local]\ngroup = \"no-such-group-here\"\n"));
    const ConfigErrors errors = errors_on_this_host(config);
    ASSERT_EQ(errors.size(), 1U);
    EXPECT_EQ(to_line("mesh.toml", errors[0]),
              "mesh.toml:19:9: local.group: this host has no group \"no-such-group-here\": create it, name one that "
              "exists on every host, or give its number");
}

TEST(ErrorsOnThisHost, AreNoneForTheNumberOfAGroupWithoutAName) {
    for (const std::string written : {"61234", "\"61234\""}) {
        const Config config = parsed(with("[local]\ngroup = " + written + "\n"));
        EXPECT_TRUE(errors_on_this_host(config).empty());
        EXPECT_EQ(find_group(config.local.group), 61234U);
    }
    for (const char* wrong : {"-1", "4294967295", "4294967296", "61234x", " 61234"}) {
        EXPECT_EQ(find_group(wrong), std::nullopt) << wrong;
    }
}

using protocol::ElectionName;

constexpr const char* mesh_text = R"(
cluster = "demo"
[timing]
heartbeat = "20ms"
lease = "200ms"
[election]
preempt = false
[elections.scheduler]
candidate = "session"
handover_timeout = "3s"
priority = { bravo = 7 }
[[node]]
name = "charlie"
id = 3
role = "observer"
[[node]]
name = "bravo"
id = 2
priority = 20
heartbeat = "tcp://127.0.0.1:7103"
vote = "tcp://127.0.0.1:7104"
metadata = { api = "http://10.0.0.2:8080" }
[[node]]
name = "alpha"
id = 1
heartbeat = "tcp://127.0.0.1:7101"
vote = "tcp://127.0.0.1:7102"
)";

class SetupOfConfig : public ::testing::Test {
protected:
    void SetUp() override {
        auto parsed = parse(mesh_text, "mesh.toml");
        ASSERT_TRUE(parsed.has_value());
        config_ = *std::move(parsed);
        setup_ = setup_of(config_, *config_.find("bravo"));
    }
    Config config_;
    protocol::Setup setup_;
};

TEST_F(SetupOfConfig, HasTheMembersSortedById) {
    ASSERT_EQ(setup_.members.size(), 3U);
    EXPECT_EQ(setup_.members[0].name, "alpha");
    EXPECT_EQ(setup_.members[1].name, "bravo");
    EXPECT_EQ(setup_.members[2].name, "charlie");
    EXPECT_EQ(setup_.own().name, "bravo");
    EXPECT_EQ(setup_.own().priority.value, 20);
    EXPECT_FALSE(setup_.members[2].voter);
    EXPECT_EQ(setup_.voters(), (std::vector<protocol::NodeId>{{1}, {2}}));
}

TEST_F(SetupOfConfig, HasTheMetadataAsItTravels) {
    EXPECT_FALSE(setup_.own().metadata.empty());
    EXPECT_EQ(setup_.own().metadata, config_.find("bravo")->metadata);
    EXPECT_TRUE(setup_.members[0].metadata.empty());
}

TEST_F(SetupOfConfig, HasTheElectionsWithTheDefaultFirst) {
    ASSERT_EQ(setup_.elections.size(), 2U);
    EXPECT_EQ(setup_.elections[0].first, ElectionName{});
    EXPECT_FALSE(setup_.elections[0].second.preempt);
    EXPECT_EQ(setup_.elections[1].first.view(), "scheduler");
    EXPECT_EQ(setup_.elections[1].second.handover_timeout, std::chrono::seconds{3});
    EXPECT_EQ(setup_.elections[1].second.priority, protocol::Priority{7});
    EXPECT_EQ(setup_of(config_, *config_.find("alpha")).elections[1].second.priority, protocol::Priority{1});
    EXPECT_EQ(setup_.dynamic.candidate, protocol::Candidacy::session);
    EXPECT_FALSE(setup_.dynamic.preempt);
}

TEST_F(SetupOfConfig, OfAnObserverHasACheckOnlyWhileItVotes) {
    config_.health.file = "/srv";
    EXPECT_TRUE(setup_of(config_, *config_.find("bravo")).is_checked);
    EXPECT_FALSE(setup_of(config_, *config_.find("charlie")).is_checked);
    EXPECT_FALSE(setup_.is_checked);
    config_.present_voters = {{1}, {2}, {3}};
    EXPECT_TRUE(setup_of(config_, *config_.find("charlie")).is_checked);
}

TEST_F(SetupOfConfig, HasTheNumbersAndTheFingerprint) {
    EXPECT_EQ(setup_.cluster, "demo");
    EXPECT_EQ(setup_.params.lease, std::chrono::milliseconds{200});
    EXPECT_EQ(setup_.config_hash, config_.safety_hash());
}

}  // namespace
}  // namespace bellwether::node
