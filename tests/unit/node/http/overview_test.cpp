#include "node/http/overview.hpp"

#include <chrono>
#include <string>

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Time;

class AnOverview : public ::testing::Test {
protected:
    void show() { overview.show(protocol::Status{.name = "n1"}, {}, now); }
    // 0 while it waits.
    unsigned ask(Overview::Form form = Overview::Form::metrics) {
        const auto answer = overview.tell(form, now);
        const auto* reply = std::get_if<HttpReply>(&answer);
        return reply == nullptr ? 0 : reply->status;
    }

    Time now{1h};
    int asked = 0;
    RecentChanges changes;
    Overview overview{changes, [this](Overview::Form /*form*/) { ++asked; }};
};

TEST_F(AnOverview, AsksTheLoopAtMostOnceASecond) {
    for (int i = 0; i < 100; ++i) EXPECT_EQ(ask(), 0U);
    show();
    for (int i = 0; i < 100; ++i, now += 9ms) EXPECT_EQ(ask(), 200U);
    EXPECT_EQ(asked, 1);
    now += 100ms;
    EXPECT_EQ(ask(), 0U) << "too old";
    EXPECT_EQ(asked, 2);
}

TEST_F(AnOverview, SaysThatTheLoopHangs) {
    EXPECT_EQ(ask(), 0U);
    now += 3s;
    EXPECT_EQ(ask(), 503U);
    show();
    EXPECT_EQ(ask(), 200U);
    EXPECT_EQ(asked, 1);
}

TEST_F(AnOverview, ShowsThePartForProbesToNoOtherClient) {
    EXPECT_EQ(ask(Overview::Form::readiness), 0U);
    overview.show_to_probes(protocol::Status{.name = "n1", .leaving = true}, now);
    EXPECT_EQ(ask(Overview::Form::readiness), 503U);
    EXPECT_EQ(ask(), 0U);
    show();
    EXPECT_EQ(ask(Overview::Form::readiness), 200U) << "the whole status is newer";
    EXPECT_EQ(asked, 2);
}

TEST_F(AnOverview, MakesOneTextForAll) {
    show();
    const auto one = overview.tell(Overview::Form::json, now);
    const auto other = overview.tell(Overview::Form::json, now);
    EXPECT_EQ(std::get<HttpReply>(one).shared, std::get<HttpReply>(other).shared);
}

}  // namespace
}  // namespace bellwether::node
