#include "protocol/history/session_witness.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

class ASessionWitness : public ::testing::Test {
protected:
    ASessionWitness() {
        decide(Rule::session_joined);
        decide(Rule::session_granted);
        now += 1s;
        hear(SessionAlive{});
        now += 1s;
    }
    void hear(const auto& news) { witness.see(now, SessionEvent{{1}, news}); }
    std::optional<SessionWitness::End> decide(Rule rule, SessionId session = {1}) {
        return witness.see(now, Decision{.rule = rule, .session = session});
    }
    void expect_end(Cause cause, Duration unheard) {
        const auto end = decide(Rule::session_left).value_or(SessionWitness::End{});
        EXPECT_EQ(to_string(end.cause), to_string(cause));
        EXPECT_EQ(now - end.last_sign, unheard);
    }

    Time now{1h};
    SessionWitness witness{300ms};
};

TEST_F(ASessionWitness, KnowsThatAProcessEndedThoughItsConnectionClosedFirst) {
    hear(SessionLost{SessionLost::Why::closed});
    hear(SessionGone{});
    expect_end(Cause::session_ended, 0s);
}

TEST_F(ASessionWitness, DoesNotBlameTheLeaseThatRunsOutAfterAConnectionClosed) {
    hear(SessionLost{SessionLost::Why::closed});
    decide(Rule::session_killed);
    expect_end(Cause::session_closed, 1s);
}

TEST_F(ASessionWitness, RemembersThatAProcessFrozeWhenItDiesLater) {
    now += 9s;
    decide(Rule::session_silent);
    hear(SessionGone{});
    expect_end(Cause::session_silent, 10s);
}

TEST_F(ASessionWitness, BelievesAProcessThatItsLeaseWasLate) {
    hear(SessionResign{.late = true});
    expect_end(Cause::lease_late, 1s);
}

TEST_F(ASessionWitness, KnowsThatTheNodeKilledTheWork) {
    decide(Rule::session_killed);
    hear(SessionResign{});
    expect_end(Cause::lease_late, 1s);
}

TEST_F(ASessionWitness, KnowsThatAJobFailed) {
    hear(SessionResign{.exit_status = 139});
    expect_end(Cause::job_failed, 0s);
}

TEST_F(ASessionWitness, DoesNotBlameAJobThatWasToldToStop) {
    hear(SessionResign{.exit_status = 143});
    expect_end(Cause::session_ended, 0s);
}

TEST_F(ASessionWitness, ForgetsALateLeaseThatTheProcessSurvived) {
    decide(Rule::session_killed);
    now += 300ms;
    hear(SessionResign{});
    expect_end(Cause::session_ended, 0s);
}

TEST_F(ASessionWitness, SaysNothingOfASessionThatOnlyWaited) {
    decide(Rule::session_joined, {2});
    decide(Rule::session_silent, {2});
    EXPECT_FALSE(decide(Rule::session_left, {2}));
}

}  // namespace
}  // namespace bellwether::protocol
