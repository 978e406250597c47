#include "node/history/history.hpp"

#include <gtest/gtest.h>

#include <poll.h>

#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Cause;
using protocol::Time;

class AHistory : public ::testing::Test {
protected:
    AHistory() { setup.members = {{{1}, "alpha"}, {{2}, "bravo"}}; }

    void announce(History& history, protocol::NodeId leader, protocol::Token token) {
        history.see(now, protocol::Announce{{.leader_id = leader, .token = token}});
        history.end_turn(now);
    }

    tests::TemporaryDirectory directory;
    protocol::Setup setup{.self = {1}};
    RecentChanges shown;
    Time now{1h};
};

TEST_F(AHistory, GoesOnInTheNextLifeOfTheDaemon) {
    {
        History history{directory.path(), setup, {1}, shown, {}};
        announce(history, {1}, {1001});
    }  // As if it had been killed.
    {
        History history{directory.path(), setup, {2}, shown, {}};
        announce(history, {2}, {2001});
        history.end({Cause::shutdown, ""});
    }
    const auto changes = shown.newest();
    ASSERT_EQ(changes.size(), 2U);
    EXPECT_EQ(changes[0].leader, "bravo");
    EXPECT_EQ(changes[0].previous, "alpha");
    EXPECT_EQ(changes[0].cause, Cause::crashed);
}

TEST_F(AHistory, TakesTheMessagesThatAreForItAlone) {
    History history{directory.path(), setup, {1}, shown, {}};
    EXPECT_FALSE(history.see(now, protocol::Deadline{}));
    EXPECT_FALSE(history.see(now, protocol::Received{{2}, protocol::Heartbeat{}, {}}));
    EXPECT_TRUE(history.see(now, protocol::Received{{2}, protocol::HistoryReply{}, {}}));
    EXPECT_TRUE(history.see(now, protocol::Received{{2}, protocol::HistoryRequest{.sender = {2}}, {5}}));
    pollfd answer{.fd = history.event_fd(), .events = POLLIN, .revents = 0};
    ASSERT_EQ(::poll(&answer, 1, tests::patience_ms), 1);
    const auto sent = history.take();
    ASSERT_EQ(sent.size(), 1U);
    EXPECT_EQ(sent[0].route, protocol::Route{5});
    EXPECT_TRUE(std::holds_alternative<protocol::HistoryReply>(sent[0].message));
}

}  // namespace
}  // namespace bellwether::node
