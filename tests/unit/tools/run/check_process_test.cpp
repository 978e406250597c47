#include "tools/run/check_process.hpp"

#include <gtest/gtest.h>

#include <poll.h>

#include <string>

#include "tests/support/patience.hpp"

namespace bellwether::run {
namespace {

using namespace std::chrono_literals;
using protocol::Condition;
using protocol::Health;

TEST(ACheckProcess, TellsWhetherTheCheckPasses) {
    CheckProcess check{{.command = "echo no licence; false", .interval = 100ms, .timeout = 1h, .time_for_others = 0s}};
    EXPECT_EQ(check.condition(), Condition{.health = Health::unsure});
    while (check.condition().health != Health::fails) {
        pollfd bell{.fd = check.fd(), .events = POLLIN, .revents = 0};
        ASSERT_EQ(::poll(&bell, 1, tests::patience_ms), 1);
        while (check.next()) {
        }
        ASSERT_FALSE(check.is_dead());
    }
    EXPECT_EQ(check.condition().text, "no licence");
}

}  // namespace
}  // namespace bellwether::run
