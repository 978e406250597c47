#include "node/mesh/resolver.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <future>
#include <memory>
#include <mutex>
#include <new>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/no_new_threads.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using bellwether::tests::eventually;
using ::testing::ElementsAre;

// The first answers, which must come.
std::vector<Resolved> first_answers(Resolver& resolver) {
    std::vector<Resolved> answers;
    EXPECT_TRUE(eventually([&] {
        answers = resolver.take();
        return !answers.empty();
    }));
    return answers;
}

TEST(Resolving, KnowsAddressesAndLocalhostAtOnce) {
    EXPECT_EQ(address_of("10.0.0.1"), "10.0.0.1");
    EXPECT_EQ(address_of("::1"), "::1");
    EXPECT_EQ(address_of("localhost"), "127.0.0.1");
    EXPECT_EQ(address_of("node-1.example"), std::nullopt);
}

TEST(Resolving, AnswersWhoAsks) {
    Resolver resolver{[](const std::string& host) { return std::vector{host + "'s address"}; }, 1h};
    EXPECT_TRUE(resolver.take().empty());
    resolver.watch(5, "a");
    const auto answers = first_answers(resolver);
    ASSERT_EQ(answers.size(), 1U);
    EXPECT_EQ(answers.front().asker, 5U);
    EXPECT_THAT(answers.front().addresses, ElementsAre("a's address"));
}

TEST(Resolving, GoesOnUntilItMayRest) {
    std::atomic<int> asked{0};
    Resolver resolver{[&](const std::string&) {
                          ++asked;
                          return std::vector<std::string>{};
                      },
                      1ms};
    resolver.watch(1, "a");
    ASSERT_TRUE(eventually([&] { return asked > 3; }));
    resolver.rest(1);
    resolver.watch(2, "b");  // A round of its own shows that the thread has seen the rest.
    ASSERT_TRUE(eventually([&] {
        return std::ranges::any_of(resolver.take(), [](const Resolved& answer) { return answer.asker == 2; });
    }));
    resolver.rest(2);
    (void)resolver.take();
    for (const Resolved& answer : resolver.take()) EXPECT_EQ(answer.asker, 2U);
}

TEST(Resolving, IsNotDelayedByANameWhoseServerDoesNotAnswer) {
    std::promise<void> end;
    Resolver resolver{[over = end.get_future().share()](const std::string& host) {
                          if (host == "dead") over.wait();
                          return std::vector{host + "'s address"};
                      },
                      1h};
    resolver.watch(1, "dead");
    resolver.watch(2, "dead");
    resolver.watch(3, "alive");
    EXPECT_EQ(first_answers(resolver).front().asker, 3U);
    end.set_value();
}

TEST(Resolving, DoesNotHoldUpItsEnd) {
    // Held by the lookup too, which outlives the test's wish to end.
    struct ConnectionLimiter {
        std::mutex mutex;
        std::condition_variable opened;
        bool open = false;
        std::atomic<bool> entered{false};
    };
    const auto limiter = std::make_shared<ConnectionLimiter>();
    {
        Resolver resolver{[limiter](const std::string&) {
                              limiter->entered = true;
                              std::unique_lock lock{limiter->mutex};
                              limiter->opened.wait(lock, [&] { return limiter->open; });
                              return std::vector<std::string>{};
                          },
                          1h};
        resolver.watch(1, "a name whose server does not answer");
        ASSERT_TRUE(eventually([&] { return limiter->entered.load(); }));
    }
    const std::lock_guard lock{limiter->mutex};
    limiter->open = true;
    limiter->opened.notify_all();
}

TEST(Resolving, TriesAgainAfterAnException) {
    Resolver resolver{[asked = std::make_shared<std::atomic<int>>(0)](const std::string& host) {
                          if (++*asked == 1) throw std::bad_alloc{};
                          return std::vector{host};
                      },
                      1ms};
    resolver.watch(1, "a");
    EXPECT_THAT(first_answers(resolver).at(0).addresses, ElementsAre());
    EXPECT_THAT(first_answers(resolver).at(0).addresses, ElementsAre("a"));
}

TEST(Resolving, AnswersWhileNoThreadCanStart) {
    Resolver resolver{[](const std::string& host) { return std::vector{host}; }, 1h};
    const tests::NoNewThreads none;
    resolver.watch(1, "a");
    EXPECT_THAT(first_answers(resolver).at(0).addresses, ElementsAre("a"));
}

}  // namespace
}  // namespace bellwether::node
