#include "node/http/leader_changes.hpp"

#include <chrono>
#include <string>

#include <gtest/gtest.h>

#include "protocol/base/params.hpp"

namespace bellwether::node {
namespace {

using protocol::Reason;

class CountedChanges : public ::testing::Test {
protected:
    void hear(std::uint16_t leader, std::uint64_t token, Reason reason = Reason::elected) {
        protocol::Announcement news;
        news.leader_id = {leader};
        news.token = {token};
        news.reason = reason;
        changes.hear(news);
    }
    [[nodiscard]] std::uint64_t count(Reason reason) const {
        return changes.of({}).at(static_cast<std::size_t>(reason));
    }

    LeaderChanges changes;
};

TEST_F(CountedChanges, CountEachLeaderOnce) {
    hear(1, 1000);
    EXPECT_EQ(count(Reason::elected), 0U) << "the first is news to this daemon only";
    hear(0, 0, Reason::no_quorum);
    hear(2, 0);
    hear(2, 2000);
    hear(2, 2001);
    EXPECT_EQ(count(Reason::elected), 1U);
    hear(1, 3000, Reason::preempted);
    hear(1, 4000, Reason::renewed);
    EXPECT_EQ(count(Reason::preempted), 1U);
    EXPECT_EQ(count(Reason::renewed), 1U);
}

TEST_F(CountedChanges, AreForgottenWithTheirElection) {
    hear(1, 1000);
    hear(2, 2000);
    changes.keep_only({{}});
    EXPECT_EQ(count(Reason::elected), 1U);
    changes.keep_only({});
    EXPECT_EQ(count(Reason::elected), 0U);
}

TEST_F(CountedChanges, OfElectionsThatEndedAreForgottenIfThereAreMany) {
    using namespace std::chrono_literals;
    hear(1, 1000);
    hear(2, 2000);
    for (std::size_t i = 0; i <= 2 * protocol::max_elections; ++i) {
        const auto name = protocol::ElectionName::parse("job-" + std::to_string(i));
        changes.hear({.election = *name, .leader_id = {1}, .clock = protocol::Time{1h}});
    }
    EXPECT_EQ(count(Reason::elected), 0U);
}

}  // namespace
}  // namespace bellwether::node
