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

TEST(RecentChanges, KeepTheAbsenceOfOneNodeWhileAnotherComesAndGoes) {
    RecentChanges changes;
    changes.add_absence({{1}, 0, 1});
    for (std::uint64_t at = 1; at <= 100; ++at) changes.add_absence({{2}, at, at + 1});
    const auto kept = changes.absences();
    ASSERT_EQ(std::ssize(kept), 1 + RecentChanges::most_absences_of_a_node);
    EXPECT_EQ(kept.front().node, protocol::NodeId{1});
    EXPECT_EQ(kept.back().from_ms, 100U);
}

}  // namespace
}  // namespace bellwether::node
