#include "node/history/recent_changes.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

TEST(RecentChanges, AreShownFromTheNewestOn) {
    RecentChanges changes;
    EXPECT_TRUE(changes.newest().empty());
    changes.show({{.term = {3}}, {.term = {2}}, {.term = {1}}});
    const auto newest = changes.newest();
    ASSERT_EQ(newest.size(), 3U);
    EXPECT_EQ(newest.front().term, protocol::Term{3});
}

}  // namespace
}  // namespace bellwether::node
