#include "node/mesh/port_budget.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>

namespace bellwether::node {
namespace {

constexpr protocol::Time budget_begins{std::chrono::hours{1}};

std::size_t spend_all(PortBudget& budget, std::size_t bytes, protocol::Time now) {
    std::size_t messages = 0;
    while (budget.spend(bytes, now)) ++messages;
    return messages;
}

TEST(PortBudget, AllowsABurstAndThenASteadyRate) {
    PortBudget budget;
    EXPECT_EQ(spend_all(budget, 100, budget_begins), 2048U);
    EXPECT_EQ(spend_all(budget, 100, budget_begins + std::chrono::seconds{1}), 256U);
    EXPECT_EQ(spend_all(budget, 100, budget_begins + std::chrono::hours{1}), 2048U);
}

TEST(PortBudget, ChargesALargeMessageByItsBytes) {
    PortBudget budget;
    EXPECT_EQ(spend_all(budget, 256 * 1024 - 1, budget_begins), 64U);
    EXPECT_EQ(spend_all(budget, 256 * 1024 - 1, budget_begins + std::chrono::seconds{1}), 8U);
}

}  // namespace
}  // namespace bellwether::node
