#include "client/guard.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <ctime>
#include <iostream>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <sys/wait.h>
#include <unistd.h>

#include "client/clock.hpp"
#include "tests/support/benchmark.hpp"

namespace bellwether::client {
namespace {

using namespace std::chrono_literals;

class GuardAgainstTheRealClock : public ::testing::Test {
protected:
    Guard give(protocol::Token token, protocol::Time clock, protocol::Time valid_until) {
        mandate_.give(token, clock, valid_until);
        return mandate_.guard(token);
    }

    Mandate mandate_;
    Guard guard_ = give({1001}, now(), now() + 1h);
};

TEST_F(GuardAgainstTheRealClock, SaysNoForATokenThatWasNotGranted) {
    EXPECT_FALSE(mandate_.guard({2001}).may_act());
    EXPECT_EQ(mandate_.guard({2001}).token().value, 0U);
}

TEST_F(GuardAgainstTheRealClock, SaysYesOnlyFromTheNodesClockUntilTheDeadline) {
    EXPECT_TRUE(guard_.may_act());
    EXPECT_EQ(guard_.token().value, 1001U);
    EXPECT_FALSE(give({2001}, now(), now()).may_act());
    EXPECT_FALSE(give({3001}, now() + 1h, now() + 2h).may_act());  // As if from another time namespace.
}

TEST_F(GuardAgainstTheRealClock, SaysNoForGoodOnceItHasFoundTheDeadlinePassed) {
    const Guard copy = give({1001}, now(), now() + 20ms);
    while (now() < guard_.valid_until()) {
    }
    EXPECT_FALSE(mandate_.has_expired());
    EXPECT_FALSE(guard_.may_act());
    EXPECT_TRUE(mandate_.has_expired());
    EXPECT_FALSE(give({1001}, now(), now() + 1h).may_act());
    EXPECT_FALSE(copy.may_act());
}

TEST_F(GuardAgainstTheRealClock, TakesALateExtensionIfItHasNotSaidNo) {
    mandate_.give({1001}, now(), now());
    mandate_.give({1001}, now(), now() + 1h);
    EXPECT_TRUE(guard_.may_act());
}

TEST_F(GuardAgainstTheRealClock, DoesNotOutliveItsTokenButStillNamesIt) {
    EXPECT_EQ(give({2001}, now(), now() + 1h).token().value, 2001U);
    EXPECT_FALSE(guard_.may_act());
    EXPECT_EQ(guard_.token().value, 0U);
    EXPECT_EQ(guard_.granted_token().value, 1001U);
}

TEST_F(GuardAgainstTheRealClock, OutlivesItsMandateAndSaysNo) {
    std::optional<Mandate> mandate{std::in_place};
    mandate->give({1001}, now(), now() + 1h);
    const Guard guard = mandate->guard({1001});
    EXPECT_TRUE(guard.may_act());
    mandate.reset();
    EXPECT_FALSE(guard.may_act());
}

TEST_F(GuardAgainstTheRealClock, AForkedChildDoesNotInheritLeadership) {
    const pid_t child = ::fork();
    ASSERT_GE(child, 0);
    if (child == 0) ::_exit(guard_.may_act() ? 1 : 0);
    int status = 0;
    ASSERT_EQ(::waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
    EXPECT_TRUE(guard_.may_act());
}

double cpu_ns() {
    timespec time{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) * 1e9 + static_cast<double>(time.tv_nsec);
}

// A call to the kernel takes longer than this.
TEST_F(GuardAgainstTheRealClock, AnswersAboutAsFastAsTheClock) {
    constexpr int calls = 200'000;
    std::int64_t seen = 0;
    int yes = 0;
    std::vector<double> ratios;
    double answer_ns = 0;
    for (int round = 0; round < 5; ++round) {
        const double begin = cpu_ns();
        for (int i = 0; i < calls; ++i) seen |= now().time_since_epoch().count();
        const double middle = cpu_ns();
        for (int i = 0; i < calls; ++i) yes += guard_.may_act() ? 1 : 0;
        answer_ns = (cpu_ns() - middle) / calls;
        ratios.push_back(answer_ns * calls / (middle - begin));
    }
    std::ranges::nth_element(ratios, ratios.begin() + 2);
    std::cout << "may_act() takes " << answer_ns << " ns, " << ratios[2] << " times a look at the clock\n";
    EXPECT_NE(seen, 0);
    EXPECT_EQ(yes, 5 * calls);
    if (!tests::is_benchmark()) return;
    EXPECT_LT(ratios[2], 5);
}

TEST_F(GuardAgainstTheRealClock, NeverSaysYesAfterANoThatRacesWithAnExtension) {
    for (std::uint64_t token = 2001; token < 2201; ++token) {
        const Guard guard = give({token}, now(), now() + 200us);
        std::atomic<bool> has_said_no{false};
        const std::jthread reader{[&] {
            while (guard.may_act()) continue;
            has_said_no = true;
        }};
        for (int extension = 0; extension < 1000 && !has_said_no; ++extension)
            mandate_.give({token}, now(), now() + 1us);
        while (!has_said_no) std::this_thread::yield();
        ASSERT_FALSE(give({token}, now(), now() + 1h).may_act());
    }
}

}  // namespace
}  // namespace bellwether::client
