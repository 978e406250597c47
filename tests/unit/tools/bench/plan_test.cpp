#include "tools/cli/bench/plan.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <set>

#include "tests/support/mesh_file.hpp"

namespace bellwether::bench {
namespace {

using namespace std::chrono_literals;

TEST(ThePlanOfABench, BecomesAConfigurationWithoutErrors) {
    const Plan plan{.heartbeat = 1500us, .lease = 25ms, .voters = 3, .observers = 2, .elections = 3};
    const node::Config config = node::mesh_file::parsed(configuration_of(plan, {7101, 7102, 7103, 7104, 7105, 7106}));
    EXPECT_EQ(config.params.heartbeat, 1500us);
    EXPECT_EQ(config.params.lease, 25ms);
    EXPECT_EQ(config.nodes.size(), 5U);
    ASSERT_EQ(config.voters().size(), 3U);
    EXPECT_EQ(config.voters()[2]->vote.port, 7106);
    EXPECT_EQ(config.elections.size(), 2U);  // Besides "default".
    EXPECT_TRUE(config.warnings.empty());
}

TEST(FreePorts, AreAllDifferent) {
    const auto ports = free_ports(40);
    EXPECT_EQ(std::set(ports.begin(), ports.end()).size(), 40U);
}

}  // namespace
}  // namespace bellwether::bench
