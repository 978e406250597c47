#include "node/mesh/attempts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cerrno>
#include <cstring>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Time;
using ::testing::AnyOf;
using ::testing::HasSubstr;

class AttemptsOfAConnection : public ::testing::Test {
protected:
    void fail_after(protocol::Duration span) {
        attempts.begin(now);
        now += span;
        attempts.fail(now);
    }
    [[nodiscard]] std::string why() const { return attempts.why(now, "127.0.0.1"); }

    Attempts attempts{300ms};
    Time now{1h};
};

TEST_F(AttemptsOfAConnection, SayNothingBeforeTheFirstHasFailed) {
    attempts.begin(now);
    EXPECT_EQ(why(), "");
}

TEST_F(AttemptsOfAConnection, AreRefusedIfTheyFailAtOnce) {
    fail_after(1ms);
    EXPECT_THAT(why(), HasSubstr("connection refused"));
}

TEST_F(AttemptsOfAConnection, HaveNoAnswerIfTheyLastAndSometimesFailAtOnce) {
    fail_after(300ms);
    fail_after(1ms);
    EXPECT_THAT(why(), HasSubstr("no answer"));
    EXPECT_TRUE(attempts.are_unanswered(now, "127.0.0.1"));
}

TEST_F(AttemptsOfAConnection, AreRefusedOnceTheHostIsBack) {
    fail_after(300ms);
    now += 5s;
    fail_after(1ms);
    EXPECT_THAT(why(), HasSubstr("connection refused"));
}

TEST_F(AttemptsOfAConnection, NameTheErrorIfThereIsNoWayToTheAddress) {
    fail_after(1ms);
    // Everybody's address belongs to no host. Which error that is depends on the routes of this one.
    EXPECT_THAT(attempts.why(now, "255.255.255.255"), AnyOf(std::strerror(EACCES), std::strerror(ENETUNREACH)));
}

}  // namespace
}  // namespace bellwether::node
