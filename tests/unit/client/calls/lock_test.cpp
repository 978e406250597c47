#include <gmock/gmock.h>

#include <latch>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>

#include "tests/unit/client/calls/calling.hpp"

namespace bellwether::calls {
namespace {

using ALockInRealTime = Calling;

void do_nothing(Leadership& /*held*/) {}

TEST_F(ALockInRealTime, ReturnsTheResultOfItsWork) {
    const auto work = [](auto& held) { return std::make_unique<std::uint64_t>(held.token()); };
    auto call = start([&] { return bellwether::lock(std::string{"stock"}, work, with()); });
    EXPECT_TRUE(grant("stock", {1001}).is_lock);
    EXPECT_EQ(*call.get().value(), 1001U);
    EXPECT_EQ(await<session::Resign>("stock"), session::Resign{});
}

TEST_F(ALockInRealTime, TellsTheMeshOfNoFailureAfterAnException) {
    const auto work = [](auto& /*held*/) { throw std::runtime_error{"no stock"}; };
    auto call = start([&] { return bellwether::lock("stock", work, with()); });
    grant("stock", {1001});
    EXPECT_THROW((void)call.get(), std::runtime_error);
    EXPECT_EQ(await_report("stock")->exit_status, 0);
    EXPECT_FALSE(node_->await<session::Resign>(100ms));
}

TEST_F(ALockInRealTime, IsInterruptedIfItsDaemonDoesNotAcceptTheRelease) {
    std::latch has_begun{1};
    std::latch is_daemon_gone{1};
    const auto work = [&](auto& /*held*/) {
        has_begun.count_down();
        is_daemon_gone.wait();
    };
    auto call = start([&] { return bellwether::lock("stock", work, with()); });
    grant("stock", {1001});
    has_begun.wait();
    node_.reset();
    is_daemon_gone.count_down();
    EXPECT_EQ(call.get().error().kind, Error::Kind::interrupted);
}

TEST_F(ALockInRealTime, IsInterruptedByItsStop) {
    auto call = start([&] { return bellwether::lock("stock", [&](auto& /*held*/) { stop_.request_stop(); }, with()); });
    grant("stock", {1001});
    EXPECT_EQ(call.get().error().kind, Error::Kind::interrupted);
    EXPECT_EQ(bellwether::lock("stock", do_nothing, with()).error().kind, Error::Kind::stopped);
}

TEST_F(ALockInRealTime, ATryLockNamesTheHolderHereOrElsewhere) {
    const auto reason_of_try = [&] {
        return bellwether::lock("stock", do_nothing, with({.timeout = 0s})).error().reason;
    };
    auto holder =
        start([&] { return bellwether::lock("stock", [&](auto& /*held*/) { return reason_of_try(); }, with()); });
    grant("stock", {1001});
    EXPECT_EQ(holder.get(), "held");
    node_->announce({.election = *protocol::ElectionName::parse("stock"), .leader = "bravo"});
    EXPECT_EQ(reason_of_try(), "held");
}

TEST_F(ALockInRealTime, IsAnInnerOneInItsThreadOrByItsOptionWhileTheOutermostIsHeld) {
    std::optional<Leadership> kept;
    const auto work = [&](Leadership& held) {
        kept = held;
        bellwether::lock("own", do_nothing, with()).value();
        std::jthread{[&] { bellwether::lock("told", do_nothing, with({.inside = held})).value(); }}.join();
        std::jthread{[&] { bellwether::lock("untold", do_nothing, with()).value(); }}.join();
    };
    auto call = start([&] {
        return bellwether::lock("outer", work, with()).and_then([&] {
            return bellwether::lock("after", do_nothing, with({.inside = kept}));
        });
    });
    EXPECT_FALSE(grant("outer", {1001}).is_inner);
    EXPECT_TRUE(grant("own", {1001}).is_inner);
    EXPECT_TRUE(grant("told", {1001}).is_inner);
    EXPECT_FALSE(grant("untold", {1001}).is_inner);
    EXPECT_FALSE(grant("after", {1001}).is_inner);
    EXPECT_TRUE(call.get());
}

TEST_F(ALockInRealTime, RefusesAMistakeAtOnce) {
    const auto mistake = [](const std::string& name, const Options& options) {
        const auto result = bellwether::lock(name, do_nothing, options);
        return !result && result.error().kind == Error::Kind::refused ? result.error().text : "";
    };
    using ::testing::HasSubstr;
    EXPECT_THAT(mistake("account:42", {}), HasSubstr("account:42: a name must have 1 to 64 letters"));
    EXPECT_THAT(mistake("stock", {.priority = 5}), HasSubstr("leave priority out"));
    EXPECT_THAT(mistake("stock", {.make_up = true}), HasSubstr("only for once()"));
    EXPECT_THAT(mistake("stock", {.exit_when_stuck = true}), HasSubstr("needs stuck_after"));
    EXPECT_THAT(mistake("stock", {.stuck_after = 0s}), HasSubstr("must be positive"));
    EXPECT_THAT(mistake("stock", {.forks = true, .release_on_error = true}), HasSubstr("cannot be used with forks"));
    EXPECT_THAT(mistake("stock", {.grace = -1s}), HasSubstr("grace must be"));
    EXPECT_THAT(mistake("stock", {.metadata = {{"a", std::string(2000, 'x')}}}), HasSubstr("1024 bytes"));
}

}  // namespace
}  // namespace bellwether::calls
