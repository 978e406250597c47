#include "node/health/check_run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>

#include "node/os/clock.hpp"
#include "node/os/descriptor.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using ::testing::StartsWith;

class ACheck : public ::testing::Test {
protected:
    CheckResult result_of(const std::string& command, protocol::Duration timeout = 1h, const std::string& file = "") {
        const HealthCheck check{.command = command, .file = file, .interval = 1h, .timeout = timeout};
        return run.run(check, stop.get()).value_or(CheckResult{.passed = false, .text = "stopped"});
    }

    // The processes that a command has written down are no more, or will be in a moment.
    [[nodiscard]] static bool are_dead(const std::filesystem::path& pids) {
        std::ifstream file{pids};
        bool any = false;
        for (pid_t pid = 0; file >> pid; any = true) {
            for (const protocol::Time deadline = clock_now() + tests::patience; is_alive(pid);
                 (void)::poll(nullptr, 0, 1)) {
                if (clock_now() >= deadline) return false;
            }
        }
        return any;
    }
    [[nodiscard]] static bool is_alive(pid_t pid) {
        std::ifstream stat{"/proc/" + std::to_string(pid) + "/stat"};
        const std::string line{std::istreambuf_iterator<char>{stat}, {}};
        return !line.empty() && !line.contains(") Z ");  // Whoever adopts it may not have reaped it yet.
    }

    CheckRun run;
    Descriptor stop{::eventfd(0, EFD_CLOEXEC)};
    tests::TemporaryDirectory directory;
};

TEST_F(ACheck, PassesWithStatusZeroAndTellsItsLastLine) {
    const CheckResult result = result_of("echo first; echo 'all is well'; echo; exit 0");
    EXPECT_TRUE(result.passed);
    EXPECT_EQ(result.text, "all is well");
}

TEST_F(ACheck, ThatFailsTellsWhy) {
    EXPECT_EQ(result_of("echo no space left >&2; false").text, "no space left");
    EXPECT_EQ(result_of("exit 3").text, "exit status 3");
    EXPECT_THAT(result_of("/no/such/program").text, ::testing::EndsWith("not found"));
    EXPECT_FALSE(result_of("kill -9 $$").passed);
}

TEST_F(ACheck, OfAFileFailsWhileItIsMissing) {
    const std::string file = directory.path() / "a 'b' $(c)";
    EXPECT_EQ(result_of("", 1h, file).text, "there is no " + file);
    std::ofstream{file} << "";
    EXPECT_TRUE(result_of("", 1h, file).passed);
    EXPECT_FALSE(result_of("false", 1h, file).passed) << "both must hold";
}

TEST_F(ACheck, ThatHangsIsEndedWithAllThatItStarted) {
    const std::string pids = directory.path() / "pids";
    const std::string hangs = directory.path() / "hangs";
    // The time is over as soon as the check has started its children, and no sooner.
    run = CheckRun{[&] { return protocol::Time{std::filesystem::exists(hangs) ? 300ms : 0ms}; }};
    const std::string child = "trap \"\" TERM HUP; echo $$ >>" + pids + "; : >" + hangs + "; sleep 1000; sleep 1000";
    const CheckResult result =
        result_of("echo connecting; echo $$ >>" + pids + "; sh -c '" + child + "' & sleep 1000", 300ms);
    EXPECT_EQ(result.text, "no result within 300ms: connecting");
    EXPECT_TRUE(are_dead(pids));
}

TEST_F(ACheck, HasItsTimeoutInRealTime) {
    const protocol::Time begin = clock_now();
    EXPECT_EQ(result_of("sleep 1000", 50ms).text, "no result within 50ms");
    EXPECT_GE(clock_now() - begin, 50ms);
}

TEST_F(ACheck, LeavesNothingInTheBackground) {
    const std::string pids = directory.path() / "pids";
    EXPECT_TRUE(result_of("sleep 100 & echo $! >>" + pids + "; yes >/dev/null & echo $! >>" + pids).passed);
    EXPECT_TRUE(are_dead(pids));
}

TEST_F(ACheck, HasNoInputAndWaitsOnlyForItsOwnChildren) {
    EXPECT_EQ(result_of("read -r line; true & wait; echo done").text, "done");
}

TEST_F(ACheck, ThatPrintsWithoutEndFillsNoMemory) {
    const CheckResult result =
        result_of("yes | head -c 50000000; printf 'done\\033[31m%s' $(yes ä | head -500 | tr -d '\\n')");
    EXPECT_TRUE(result.passed);
    EXPECT_THAT(result.text, StartsWith("done\\x1b[31mää"));
    EXPECT_LT(result.text.size(), 300U);
}

TEST_F(ACheck, HasNeitherOurDescriptorsNorOurSignalsNorTheServiceManager) {
    ::setenv("NOTIFY_SOCKET", "/run/systemd/notify", 1);
    std::signal(SIGUSR1, SIG_IGN);
    const Descriptor inherited{::open("/dev/zero", O_RDONLY)};
    EXPECT_EQ(result_of("ls -l /proc/self/fd | grep -c /dev/zero; true").text, "0");
    EXPECT_EQ(result_of("kill -USR1 $$; echo ignored").text, "ended by signal 10");
    EXPECT_EQ(result_of("echo \"<$NOTIFY_SOCKET>\"").text, "<>");
    ::unsetenv("NOTIFY_SOCKET");
    std::signal(SIGUSR1, SIG_DFL);
}

TEST_F(ACheck, IsEndedWhenItIsToStop) {
    ::eventfd_write(stop.get(), 1);
    EXPECT_EQ(result_of("sleep 100").text, "stopped");
}

TEST_F(ACheck, HasFailedAfterAnException) {
    CheckRun broken{[]() -> protocol::Time { throw std::logic_error{"no clock"}; }};
    const auto result = broken.run({.command = "true"}, stop.get());
    ASSERT_TRUE(result);
    EXPECT_FALSE(result->passed);
    EXPECT_EQ(result->text, "running the check has failed: no clock");
}

}  // namespace
}  // namespace bellwether::node
