// `bellwether watch --exec` with a real mesh: the command writes down what it is told.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <string>
#include <vector>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using ::testing::AnyOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class WatchExecInRealTime : public ::testing::Test {
protected:
    WatchExecInRealTime() { (void)mesh.start_all_behind("alpha"); }

    [[nodiscard]] Launch watch(const std::string& command, std::vector<std::string> more = {}) const {
        std::vector<std::string> words{"watch", "--run-dir", mesh.run_dir("charlie"), "--exec", command};
        words.append_range(more);
        return {.program = bellwether(), .arguments = std::move(words), .output = output};
    }
    [[nodiscard]] std::vector<std::string> lines() const {
        return std::filesystem::exists(output) ? lines_of(content_of(output)) : std::vector<std::string>{};
    }
    void await_lines(std::size_t count) const {
        ASSERT_TRUE(eventually([&] { return lines().size() >= count; }, patience)) << content_of(output);
    }

    RealMesh mesh{{.priorities = {30, 20, 10}, .preempt = false}};
    std::filesystem::path output = mesh.directory() / "watched";
};

TEST_F(WatchExecInRealTime, RunsTheCommandForThePresentStateAndForEachChange) {
    ChildProcess watching{watch("echo \"$BELLWETHER_ELECTION:$BELLWETHER_LEADER:$BELLWETHER_IS_LEADER\"")};
    await_lines(1);
    EXPECT_EQ(mesh.order("alpha", {"transfer", "charlie"}).status, 0);
    ASSERT_TRUE(eventually([&] { return lines().back() == "default:charlie:true"; }, patience)) << content_of(output);
    mesh.kill("alpha");  // This changes nothing.
    (void)mesh.order("charlie", {"stepdown"});
    (void)mesh.await_leader("bravo");
    ASSERT_TRUE(eventually([&] { return lines().back() == "default:bravo:false"; }, patience)) << content_of(output);
    watching.send(SIGTERM);
    EXPECT_EQ(watching.await_end(), 130);
    const auto told = lines();
    EXPECT_EQ(told.front(), "default:alpha:false");
    EXPECT_THAT(told, Contains("default:charlie:true").Times(1));
}

TEST_F(WatchExecInRealTime, TellsASlowCommandOnlyTheNewestAndNeverRunsTwoAtATime) {
    // The line of a second command would come between the two of the first.
    const std::filesystem::path go_on = mesh.directory() / "go_on";
    ChildProcess watching{watch("echo begin $BELLWETHER_LEADER; until [ -e " + go_on.string() +
                                " ]; do sleep 0.1; done; sleep 1; echo end $BELLWETHER_LEADER")};
    await_lines(1);
    for (const std::string next : {"bravo", "alpha", "charlie"}) {
        EXPECT_EQ(mesh.order("alpha", {"transfer", next}).status, 0);
        (void)mesh.await_leader(next);
    }
    std::filesystem::create_directory(go_on);
    await_lines(4);
    EXPECT_THAT(lines(), ElementsAre("begin alpha", "end alpha", "begin charlie", "end charlie"));
}

TEST_F(WatchExecInRealTime, ReportsAFailureAndGoesOn) {
    const Finished watched = run(watch("exit 7", {"--count", "1"}));
    EXPECT_EQ(watched.status, 0);
    EXPECT_EQ(watched.errors, "bellwether: the command ended with status 7\n");
}

TEST_F(WatchExecInRealTime, StopsACommandThatHangsWithItsChildren) {
    // The shell and its child ignore SIGTERM, so they are killed 5 s later.
    const auto begin = std::chrono::steady_clock::now();
    const Finished watched =
        run(watch("trap '' TERM; sleep 100 & echo $!; wait; sleep 100", {"--count", "1", "--exec-timeout", "2s"}));
    EXPECT_EQ(watched.errors, "bellwether: the command has not ended within 2 s, so it is stopped\n");
    EXPECT_LT(std::chrono::steady_clock::now() - begin, 17s);
    const std::string child = lines_of(watched.output).at(0);
    EXPECT_TRUE(eventually([&] {
        const std::string state =
            std::filesystem::exists("/proc/" + child) ? content_of("/proc/" + child + "/stat") : "";
        return state.empty() || state.contains(") Z ");
    }));
}

TEST_F(WatchExecInRealTime, GivesTheCommandNoDescriptorAndNoInput) {
    const Finished watched = run(watch("ls /proc/self/fd; cat", {"--count", "1"}));
    // The fourth is the directory that ls reads.
    EXPECT_EQ(watched.output, "0\n1\n2\n3\n");
}

TEST_F(WatchExecInRealTime, TellsThatNoLeaderIsKnownWhenTheDaemonIsGone) {
    ChildProcess watching{watch("echo \"[$BELLWETHER_LEADER] $BELLWETHER_NODE\"")};
    await_lines(1);
    mesh.kill("charlie");
    await_lines(2);
    EXPECT_THAT(lines(), ElementsAre("[alpha] charlie", "[] charlie"));
}

TEST_F(WatchExecInRealTime, RefusesToPrintAsWell) {
    const Finished watched = run(watch("true", {"--json"}));
    EXPECT_EQ(watched.status, 2);
    EXPECT_THAT(watched.errors, AnyOf(HasSubstr("--exec excludes --json"), HasSubstr("--json excludes --exec")));
}

}  // namespace
}  // namespace bellwether::tests
