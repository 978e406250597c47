#include <gmock/gmock.h>

#include <sys/resource.h>

#include <atomic>
#include <latch>
#include <stdexcept>

#include "client/clock.hpp"
#include "tests/unit/client/calls/calling.hpp"

namespace bellwether::calls {
namespace {

using ShardsInRealTime = Calling;

TEST_F(ShardsInRealTime, EachMovesAsSoonAsItsOwnWorkHasReturned) {
    std::latch have_begun{2}, slow_step_ends{1};
    const auto work = [&](Shard& shard) {
        have_begun.count_down();
        work_until_told(shard);
        if (shard.index == 1) slow_step_ends.wait();
    };
    auto call = start([&] { return bellwether::lead_shards("orders", 3, work, with()); });
    grant("orders-0", {1001});
    grant("orders-1", {1001});
    have_begun.wait();
    stop_.request_stop();
    EXPECT_EQ(await<session::Resign>("orders-0"), (session::Resign{.exit_status = 143}));
    EXPECT_EQ(await<session::Resign>("orders-2"), (session::Resign{.exit_status = 143, .is_unused = true}));
    EXPECT_FALSE(node_->election("orders-1").await<session::Resign>(100ms));
    slow_step_ends.count_down();
    EXPECT_TRUE(await<session::Resign>("orders-1"));
    EXPECT_TRUE(call.get());
}

TEST_F(ShardsInRealTime, OneThatFailsRestsWhileTheOthersGoOn) {
    std::atomic<bool> has_other_ended = false;
    const auto work = [&](Shard& shard) {
        if (shard.index == 0) throw std::runtime_error{"bad message"};
        work_until_told(shard);
        has_other_ended = true;
    };
    auto call = start([&] { return bellwether::lead_shards("orders", 2, work, with({.release_on_error = true})); });
    grant("orders-1", {1001});
    const protocol::Time before = client::now();
    grant("orders-0", {1001});
    EXPECT_EQ(await<session::Resign>("orders-0")->exit_status, 1);
    EXPECT_TRUE(await<session::Campaign>("orders-0"));
    EXPECT_GE(client::now(), before + 1s);
    EXPECT_FALSE(has_other_ended);
    stop_.request_stop();
    EXPECT_TRUE(call.get());
    EXPECT_THAT(logged(), ::testing::HasSubstr("orders: the work of shard 0 has failed: bad message\n"));
}

TEST_F(ShardsInRealTime, OneWhoseFailureIsStillBeingLoggedIsNotShownAsHung) {
    std::latch is_logged{1};
    auto options = with({.release_on_error = true});
    options.log = [&](std::string_view) { is_logged.wait(); };
    const auto work = [](Shard&) { throw std::runtime_error{"bad message"}; };
    auto call = start([&] { return bellwether::lead_shards("orders", 1, work, options); });
    grant("orders-0", {1001});
    EXPECT_TRUE(await<session::Resign>("orders-0"));
    EXPECT_FALSE(node_->election("orders-0").await<session::Campaign>(300ms));
    is_logged.count_down();
    stop_.request_stop();
    EXPECT_TRUE(call.get());
}

TEST_F(ShardsInRealTime, OneThatRestsReportsTheCleanStop) {
    [[maybe_unused]] const auto call =
        start([&] { return bellwether::lead_shards("orders", 1, [](Shard&) {}, with()); });
    grant("orders-0", {1001});
    EXPECT_EQ(await<session::Resign>("orders-0")->exit_status, 0);
    (void)node_->await<session::Campaign>(200ms);
    stop_.request_stop();
    EXPECT_EQ(await<session::Resign>("orders-0")->exit_status, 143);
}

TEST_F(ShardsInRealTime, OneThatHangsIsShownAndAwaited) {
    std::latch wakes{1};
    auto call = start([&] {
        return bellwether::lead_shards("orders", 1, [&](Shard&) { wakes.wait(); }, with({.stuck_after = 100ms}));
    });
    grant("orders-0", {1001}, 2s);
    EXPECT_EQ(await<session::Resign>("orders-0")->failure, session::Failure::stuck);
    const auto sign = await<session::Campaign>("orders-0");
    EXPECT_TRUE(sign->stands_back && sign->priority == protocol::Priority{0});
    stop_.request_stop();
    EXPECT_EQ(call.wait_for(300ms), std::future_status::timeout);
    wakes.count_down();
    EXPECT_TRUE(call.get());
}

TEST_F(ShardsInRealTime, StandAgainAtTheNextDaemon) {
    [[maybe_unused]] const auto call =
        start([&] { return bellwether::lead_shards("orders", 2, work_until_told, with()); });
    grant("orders-1", {1001}, 2s);
    node_.reset();
    node_.emplace(directory_.path(), protocol::Incarnation{2});
    EXPECT_TRUE(await<session::Campaign>("orders-0"));
    EXPECT_TRUE(await<session::Campaign>("orders-1"));
    stop_.request_stop();
}

TEST_F(ShardsInRealTime, ASetThatDoesNotFitIsRefused) {
    node_->turn_away("limit");
    EXPECT_EQ(bellwether::lead_shards("orders", 2, work_until_told, with()).error().reason, "limit");
    EXPECT_EQ(bellwether::lead_shards("orders", 0, work_until_told).error().text,
              "orders: shards must be from 1 to 256");

    rlimit usual{};
    ::getrlimit(RLIMIT_NOFILE, &usual);
    const rlimit few{.rlim_cur = 512, .rlim_max = usual.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &few);
    const auto led = bellwether::lead_shards("orders", 256, work_until_told, with());
    ::setrlimit(RLIMIT_NOFILE, &usual);
    EXPECT_THAT(led.error().text, ::testing::HasSubstr("may have 512: raise `ulimit -n`"));
}

}  // namespace
}  // namespace bellwether::calls
