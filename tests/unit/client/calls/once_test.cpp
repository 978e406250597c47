#include <gmock/gmock.h>

#include <stdexcept>

#include "tests/unit/client/calls/calling.hpp"

namespace bellwether::calls {
namespace {

using AJobInRealTime = Calling;

TEST_F(AJobInRealTime, RunsForItsSlotAndReportsItsSuccess) {
    constexpr std::chrono::sys_days day{2027y / 1 / 9};
    std::chrono::sys_seconds slot;
    const Options options = with({.planned = day + 90min});
    auto call = start([&] { return bellwether::once("report", 1h, [&](Job& job) { slot = job.slot; }, options); });
    EXPECT_EQ(grant("report", {1001}).once->wait, 1min);
    EXPECT_EQ(call.get(), Ran::here);
    EXPECT_EQ(slot, day + 1h);
    EXPECT_TRUE(await<session::Alive>("report"));
    EXPECT_EQ(await<session::Resign>("report")->exit_status, 0);
}

TEST_F(AJobInRealTime, AsksForAPastSlotInItsZone) {
    constexpr std::chrono::sys_days day{2026y / 7 / 1};
    const Options options =
        with({.again = true, .make_up = true, .planned = day, .zone = std::chrono::locate_zone("Europe/Berlin")});
    auto call = start([&] { return bellwether::once("report", 24h, work_until_told, options); });
    const session::Once asked = *await<session::Campaign>("report")->once;
    EXPECT_TRUE(asked.makes_up && asked.again);
    EXPECT_EQ(asked.utc_offset, 2h);
    node_->refuse("succeeded");
    EXPECT_EQ(call.get().error().reason, "succeeded");
}

TEST_F(AJobInRealTime, HasRunElsewhere) {
    node_->turn_away("done");
    EXPECT_EQ(bellwether::once("report", 24h, work_until_told, with()), Ran::elsewhere);
}

TEST_F(AJobInRealTime, FailsByAnExceptionWithoutAWait) {
    auto call =
        start([&] { return bellwether::once("report", 24h, [](Job&) { throw std::runtime_error{""}; }, with()); });
    grant("report", {1001});
    EXPECT_THROW((void)call.get(), std::runtime_error);
    EXPECT_EQ(await<session::Resign>("report")->exit_status, 1);
}

TEST_F(AJobInRealTime, ReportsThatItWasStuckBeforeItReturns) {
    const auto hang = [](Job& job) { job.wait(std::chrono::hours::max()); };
    auto call = start([&] { return bellwether::once("report", 24h, hang, with({.stuck_after = 100ms})); });
    grant("report", {1001});
    EXPECT_EQ(call.get().error().reason, "stuck");
    EXPECT_EQ(await<session::Resign>("report")->failure, session::Failure::stuck);
}

TEST_F(AJobInRealTime, ReportsNoSuccessAfterItsStop) {
    auto call = start([&] { return bellwether::once("report", 24h, [&](Job&) { stop_.request_stop(); }, with()); });
    grant("report", {1001});
    EXPECT_EQ(call.get().error().kind, Error::Kind::interrupted);
    EXPECT_EQ(await<session::Resign>("report"), session::Resign{});
}

TEST_F(AJobInRealTime, LeavesItsSlotFreeWhenItGivesUp) {
    auto call = start([&] { return bellwether::once("report", 24h, work_until_told, with()); });
    ASSERT_TRUE(await<session::Campaign>("report"));
    stop_.request_stop();
    EXPECT_EQ(call.get().error().kind, Error::Kind::stopped);
    EXPECT_EQ(await<session::Resign>("report"), session::Resign{.is_unused = true});
}

TEST_F(AJobInRealTime, RefusesAMistakeAtOnce) {
    EXPECT_THAT(bellwether::once("report", 7min, work_until_told).error().text,
                ::testing::HasSubstr("must divide an hour"));
    EXPECT_THAT(bellwether::once("report", 1h, work_until_told, {.make_up = true}).error().text,
                ::testing::HasSubstr("needs planned"));
}

}  // namespace
}  // namespace bellwether::calls
