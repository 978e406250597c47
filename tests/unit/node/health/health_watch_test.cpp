#include "node/health/health_watch.hpp"

#include <gtest/gtest.h>

#include <poll.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "tests/support/no_new_threads.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Condition;
using protocol::Health;

class AHealthWatch : public ::testing::Test {
protected:
    // The next condition of this kind; `unsure` and no text if none comes.
    static Condition await(HealthWatch& watch, Health health) {
        for (;;) {
            pollfd bell{.fd = watch.event_fd(), .events = POLLIN, .revents = 0};
            if (::poll(&bell, 1, tests::patience_ms) != 1) return {.health = Health::unsure};
            for (const Condition& condition : watch.take()) {
                if (condition.health == health) return condition;
            }
        }
    }

    [[nodiscard]] HealthCheck of_the_file() const {
        return {.file = file, .interval = 100ms, .timeout = 1h, .time_for_others = 0s};
    }

    tests::TemporaryDirectory directory;
    std::filesystem::path file = directory.path() / "mounted";
};

TEST_F(AHealthWatch, TellsWhenTheHostChanges) {
    HealthWatch watch{of_the_file()};
    EXPECT_EQ(await(watch, Health::fails).text, "there is no " + file.string());
    std::ofstream{file} << "";
    EXPECT_EQ(await(watch, Health::passes).text, "");
}

TEST_F(AHealthWatch, TakesAnotherCheckAndNone) {
    HealthWatch watch{HealthCheck{}};
    EXPECT_TRUE(watch.take().empty());
    watch.change(of_the_file());
    EXPECT_EQ(await(watch, Health::unsure).text, "there is no " + file.string());
    watch.change({.command = "sleep 100", .interval = 1h, .timeout = 1h});
    watch.change(HealthCheck{});
    EXPECT_EQ(await(watch, Health::passes).text, "");
}

TEST_F(AHealthWatch, EndsWhileACheckHangs) {
    const HealthWatch watch{{.command = "trap '' TERM; sleep 100", .interval = 1h, .timeout = 1h}};
}

TEST_F(AHealthWatch, TakesItsFirstCheckWhileNoThreadCanStart) {
    HealthWatch watch{HealthCheck{}};
    const tests::NoNewThreads none;
    watch.change(of_the_file());
    EXPECT_EQ(await(watch, Health::unsure).text, "there is no " + file.string());
}

}  // namespace
}  // namespace bellwether::node
