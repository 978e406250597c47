#include <gmock/gmock.h>

#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdlib>
#include <latch>
#include <stdexcept>
#include <thread>
#include <vector>

#include "client/clock.hpp"
#include "protocol/local/local_codec.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/unit/client/calls/calling.hpp"

namespace bellwether::calls {
namespace {

using ::testing::HasSubstr;
using AServiceInRealTime = Calling;

TEST_F(AServiceInRealTime, WorksUnderEachTokenAndStopsCleanly) {
    std::vector<std::string> terms;
    std::atomic<int> begun = 0;
    const auto work = [&](Leadership& lead) {
        ++begun;
        work_until_told(lead);
        terms.push_back(std::to_string(lead.token()) + ' ' + lead.reason());
    };
    auto call =
        start([&] { return bellwether::lead("relay", work, with({.metadata = {{"port", 80}, {"url", "x"}}})); });
    const session::Campaign campaign = grant("relay", {1001});
    EXPECT_TRUE(campaign.is_service && campaign.is_package);
    EXPECT_EQ(protocol::to_json(std::as_bytes(std::span{campaign.metadata})), R"({"port":80,"url":"x"})");
    ASSERT_TRUE(tests::eventually([&] { return begun == 1; }));
    node_->revoke({1001}, protocol::Reason::drain, 1h);
    EXPECT_EQ(await<session::Revoked>("relay")->token.value, 1001U);
    node_->grant({2001}, 1h);
    ASSERT_TRUE(tests::eventually([&] { return begun == 2; }));
    stop_.request_stop();
    EXPECT_EQ(await<session::Resign>("relay"), (session::Resign{.exit_status = 143}));
    EXPECT_TRUE(call.get());
    EXPECT_THAT(terms, ::testing::ElementsAre("1001 drain", "2001 left"));
}

TEST_F(AServiceInRealTime, KeepsItsTokenUntilTheLastStepHasEnded) {
    std::latch is_told{1}, step_ends{1};
    std::promise<void> has_begun;
    const auto work = [&](Leadership& lead) {
        has_begun.set_value();
        work_until_told(lead);
        is_told.count_down();
        step_ends.wait();
    };
    [[maybe_unused]] const auto call = start([&] { return bellwether::lead("relay", work, with()); });
    grant("relay", {1001});
    has_begun.get_future().wait();
    stop_.request_stop();
    is_told.wait();
    EXPECT_FALSE(node_->await<session::Resign>(300ms));
    step_ends.count_down();
    EXPECT_TRUE(await<session::Resign>("relay"));
}

TEST_F(AServiceInRealTime, TheStepOfALostLeaseMayNotActUnderTheNextTokenAndHoldsThatUp) {
    std::latch step_ends{1};
    std::promise<Leadership> first;
    std::atomic<int> begun = 0;
    const auto work = [&](Leadership& lead) {
        if (++begun > 1) return;
        first.set_value(lead);
        step_ends.wait();
    };
    auto call = start([&] { return bellwether::lead("relay", work, with()); });
    grant("relay", {1001}, 2s);
    const Leadership old = first.get_future().get();
    work_until_told(old);
    EXPECT_FALSE(node_->await<session::Revoked>(300ms));
    node_->grant({2001}, 1h);
    EXPECT_FALSE(node_->await<session::Revoked>(300ms));
    EXPECT_FALSE(old.may_act());
    EXPECT_EQ(old.token(), 1001U);
    EXPECT_EQ(old.reason(), "expired");
    EXPECT_EQ(begun, 1);

    step_ends.count_down();
    EXPECT_TRUE(await<session::Revoked>("relay"));
    node_->grant({2002}, 1h);
    EXPECT_TRUE(call.get());
    EXPECT_THAT(logged(), HasSubstr("after its last deadline (expired), so it may have run beside the next leader"));
}

void throw_an_error(Leadership& /*lead*/) { throw std::runtime_error{"disk full"}; }

TEST_F(AServiceInRealTime, ReportsAnExceptionAtOnceAndGivesTheTokenBackAtTheDeadline) {
    auto call = start([&] { return bellwether::lead("relay", throw_an_error, with()); });
    const protocol::Time granted = client::now();
    grant("relay", {1001}, 3s);
    EXPECT_THROW((void)call.get(), std::runtime_error);
    EXPECT_EQ(await_report("relay")->exit_status, 1);
    EXPECT_EQ(await<session::Resign>("relay")->exit_status, 1);
    EXPECT_GE(client::now(), granted + 3s);
}

TEST_F(AServiceInRealTime, GivesTheTokenBackAtOnceWithReleaseOnError) {
    auto call = start([&] { return bellwether::lead("relay", throw_an_error, with({.release_on_error = true})); });
    grant("relay", {1001});
    EXPECT_THROW((void)call.get(), std::runtime_error);
    EXPECT_EQ(await<session::Resign>("relay")->exit_status, 1);
}

TEST_F(AServiceInRealTime, LogsAnExceptionAfterTheEndOfItsLeadershipAndStandsOn) {
    std::promise<void> has_begun;
    const auto work = [&](Leadership& lead) {
        has_begun.set_value();
        work_until_told(lead);
        throw_an_error(lead);
    };
    auto call = start([&] { return bellwether::lead("relay", work, with({.release_on_error = true})); });
    grant("relay", {1001});
    has_begun.get_future().wait();
    node_->revoke({1001}, protocol::Reason::drain, 1h);
    EXPECT_TRUE(await<session::Revoked>("relay"));
    stop_.request_stop();
    EXPECT_TRUE(call.get());
    EXPECT_THAT(logged(), HasSubstr("relay: the work has failed after its leadership had ended (drain): disk full\n"));
}

TEST_F(AServiceInRealTime, IsGivenUpWhenItIsStuck) {
    std::latch wakes{1};
    std::string reason;
    const auto work = [&](Leadership& lead) {
        (void)lead.may_act();
        wakes.wait();
        reason = lead.reason();
    };
    auto call = start([&] { return bellwether::lead("relay", work, with({.stuck_after = 1s})); });
    EXPECT_TRUE(grant("relay", {1001}, 4s).reports_start);
    EXPECT_EQ(await_report("relay")->failure, session::Failure::stuck);
    EXPECT_EQ(await<session::Resign>("relay")->failure, session::Failure::stuck);
    wakes.count_down();
    EXPECT_TRUE(await<session::Campaign>("relay"));
    stop_.request_stop();
    EXPECT_TRUE(call.get());
    EXPECT_EQ(reason, "stuck");
    EXPECT_THAT(logged(), HasSubstr("giving up the lead: the work has not called may_act() for 1"));
}

TEST_F(AServiceInRealTime, AStopCallbackThatBlocksSilencesNoSession) {
    std::latch is_called{1}, returns{1};
    std::promise<void> has_begun;
    const auto work = [&](Leadership& lead) {
        const std::stop_callback blocks{lead.stop_token(), [&] {
                                            is_called.count_down();
                                            returns.wait();
                                        }};
        has_begun.set_value();
        is_called.wait();
    };
    [[maybe_unused]] const auto call = start([&] { return bellwether::lead("relay", work, with()); });
    grant("relay", {1001});
    has_begun.get_future().wait();
    node_->revoke({1001}, protocol::Reason::drain, 1h);
    is_called.wait();
    auto other = start([&] { return bellwether::lock("stock", [](auto& /*held*/) {}, with()); });
    grant("stock", {1001});
    EXPECT_TRUE(other.get());
    returns.count_down();
    stop_.request_stop();
}

TEST_F(AServiceInRealTime, WaitsForADaemonAndSaysSo) {
    node_.reset();
    const auto led = bellwether::lead("relay", work_until_told, with({.timeout = 500ms}));
    ASSERT_FALSE(led);
    EXPECT_EQ(led.error().kind, Error::Kind::timeout);
    EXPECT_EQ(led.error().reason, "no_daemon");
    EXPECT_THAT(logged(), HasSubstr("bellwether: relay: no daemon at"));
    EXPECT_THAT([&] { led.value(); },
                ::testing::ThrowsMessage<std::exception>(HasSubstr("did not lead \"relay\" in time")));
}

TEST_F(AServiceInRealTime, EndsAtAFinalRefusal) {
    node_->turn_away("node_stands");
    const auto led = bellwether::lead("relay", work_until_told, with());
    EXPECT_EQ(led.error().kind, Error::Kind::refused);
    EXPECT_EQ(led.error().reason, "node_stands");
}

TEST_F(AServiceInRealTime, AChildOfForkDoesNotLead) {
    int status = -1;
    const auto work = [&](Leadership& lead) {
        const pid_t child = ::fork();
        if (child == 0) ::_exit(lead.may_act() || lead.wait(1h) || lead.reason() != "forked" ? 1 : 0);
        ::waitpid(child, &status, 0);
        EXPECT_TRUE(lead.may_act());
    };
    auto call = start([&] { return bellwether::lead("relay", work, with()); });
    grant("relay", {1001});
    EXPECT_TRUE(call.get());
    EXPECT_EQ(status, 0);
}

// Each of these has a process of its own, which is started anew.
class AProcessThatLeads : public Calling {
protected:
    AProcessThatLeads() { GTEST_FLAG_SET(death_test_style, "threadsafe"); }

    template <class Work>
    void lead(Work work, const Options& options) {
        std::thread{[this] { grant("relay", {1001}); }}.detach();
        bellwether::lead("relay", work, options).value();
    }
};

TEST_F(AProcessThatLeads, MayExitWhileItsWorkRuns) {
    const auto exit_beside_work = [&] {
        std::latch has_begun{1};
        const auto work = [&](Leadership& lead) {
            (void)lead.stop_token();
            has_begun.count_down();
            while (lead.wait(1ms)) continue;
        };
        std::thread{[&] { lead(work, with()); }}.detach();
        has_begun.wait();
        std::exit(7);
    };
    EXPECT_EXIT(exit_beside_work(), ::testing::ExitedWithCode(7), "^$");
}

TEST_F(AProcessThatLeads, EndsWhenItIsStuckIfItAsksForThat) {
    const auto hang = [](Leadership& /*lead*/) { std::latch{1}.wait(); };
    EXPECT_EXIT(lead(hang, with({.exit_when_stuck = true, .stuck_after = 100ms})), ::testing::ExitedWithCode(121),
                "relay: ending the process: the work has not called may_act");
}

TEST_F(AProcessThatLeads, StopsAtASignalAndStillCallsItsEarlierHandler) {
    const auto stop_by_signal = [&] {
        static volatile std::sig_atomic_t was_called = 0;
        (void)std::signal(SIGTERM, [](int) { was_called = 1; });
        (void)std::signal(SIGINT, SIG_IGN);
        Options options = with();
        options.stop = stop_at_signals();
        lead(
            [](Leadership& lead) {
                (void)std::raise(SIGTERM);
                work_until_told(lead);
            },
            options);
        std::_Exit(was_called == 1 && std::signal(SIGINT, SIG_DFL) == SIG_IGN ? 0 : 1);
    };
    EXPECT_EXIT(stop_by_signal(), ::testing::ExitedWithCode(0), "");
}

TEST_F(AProcessThatLeads, HasNoChildThatReturnsFromTheWork) {
    const auto work = [](Leadership& /*lead*/) {
        const pid_t child = ::fork();
        if (child == 0) return;
        int status = 0;
        ::waitpid(child, &status, 0);
        std::_Exit(WTERMSIG(status));
    };
    EXPECT_EXIT(lead(work, with()), ::testing::ExitedWithCode(SIGABRT), "a child of fork\\(\\) has returned");
}

}  // namespace
}  // namespace bellwether::calls
