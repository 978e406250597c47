// What operators wish for longer than a moment: a drain, a hold, another priority, and only fit hosts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include "client/clock.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

MeshPlan of_three(const std::string& more_tables = {}) {
    return {.priorities = {30, 20, 10}, .more_tables = more_tables};
}

TEST(HoldsInRealTime, ADrainLastsOverKillsOfTheDaemonUntilItIsEnded) {
    RealMesh mesh{of_three()};
    (void)mesh.start_all_behind("alpha");
    EXPECT_EQ(mesh.order("alpha", {"drain", "--keep"}).status, 0);
    mesh.kill("alpha");  // Right after the answer.
    mesh.start("alpha");
    mesh.await_whole();
    const Leadership second = mesh.await_leader("bravo");
    EXPECT_TRUE(cli::flag_of(mesh.status("alpha"), "stays_drained"));
    mesh.expect_only(second, client::now());
    EXPECT_EQ(mesh.order("alpha", {"undrain"}).status, 0);
    mesh.kill("alpha");
    mesh.start("alpha");
    (void)mesh.await_leader("alpha");
}

TEST(HoldsInRealTime, AHoldOutlivesItsLeader) {
    RealMesh mesh{{.priorities = {30, 20, 0}}};  // If charlie were quicker than bravo, the hold would keep it.
    (void)mesh.start_all_behind("alpha");
    EXPECT_EQ(mesh.order("charlie", {"transfer", "alpha", "--for", "2h"}).output,
              "alpha leads already; for 2 h no node preempts it, nor the one that follows if it fails\n");
    EXPECT_EQ(mesh.order("charlie", {"transfer", "alpha", "--for", "1h"}).output,
              "alpha leads already; the hold now ends in 1 h, not in 1.9 h\n");
    mesh.kill("alpha");
    const Leadership second = mesh.await_leader("bravo");
    mesh.start("alpha");
    mesh.await_whole();
    EXPECT_GT(cli::number_of(*cli::election_of(mesh.status("bravo"), {}), "hold_left_ms"), 3'500'000U);
    EXPECT_EQ(mesh.await_leader("bravo"), second);
}

TEST(HoldsInRealTime, AReloadMovesTheLeadershipWhereTheNewPrioritiesSay) {
    RealMesh mesh{of_three()};
    (void)mesh.start_all_behind("alpha");
    std::string text = content_of(mesh.config());
    text.replace(text.find("priority = 10"), 13, "priority = 99");
    std::ofstream{mesh.config()} << text;
    for (const std::string& node : mesh.names()) {
        EXPECT_EQ(mesh.reload(node), "in effect now: node.priority of charlie");
    }
    (void)mesh.await_leader("charlie");
}

TEST(HoldsInRealTime, AJobMovesToAHostWhoseOwnCheckPasses) {
    RealMesh mesh{of_three()};
    (void)mesh.start_all_behind("alpha");
    const std::filesystem::path mark = mesh.directory() / "mark";  // Of the host that fails.
    std::map<std::string, ChildProcess> jobs;
    for (const std::string& node : mesh.names()) {
        jobs.try_emplace(node, Launch{.program = bellwether(),
                                      .arguments = {"run", "--run-dir", mesh.run_dir(node).string(), "--election",
                                                    "jobs", "--restart", "--check",
                                                    "! grep -q " + node + " " + mark.string(), "--check-interval",
                                                    "500ms", "--check-timeout", "450ms", "--", "sleep", "1000"}});
    }
    const auto leads = [&](const std::string& node) {
        return eventually([&] { return mesh.order("alpha", {"leader", "--election", "jobs"}).output == node + "\n"; });
    };
    EXPECT_TRUE(leads("alpha"));
    std::ofstream{mark} << "alpha bravo";
    EXPECT_TRUE(leads("charlie"));
    std::ofstream{mark} << "alpha bravo charlie";
    const cli::Json status = mesh.status("bravo");
    EXPECT_THAT(cli::text_of(*cli::election_of(status, *protocol::ElectionName::parse("jobs")), "hindrance"),
                HasSubstr("its check "));
    std::ofstream{mark} << "charlie";
    EXPECT_TRUE(leads("alpha"));
}

// Each host has a file that makes its check fail, and one that makes it hang.
class Checked : public ::testing::Test {
protected:
    Checked() {
        for (const std::string& node : mesh.names()) {
            Launch launch = mesh.launch_of(node);
            launch.environment.push_back("BAD=" + bad(node).string());
            mesh.start(node, launch);
        }
    }
    [[nodiscard]] std::filesystem::path bad(const std::string& node) const {
        return mesh.directory() / (node + ".bad");
    }
    void let_fail(const std::string& node, const std::string& how) const { std::ofstream{bad(node)} << how; }

    RealMesh mesh{of_three(R"(
[health]
command = '''test ! -e "$BAD" || . "$BAD"'''
interval = "500ms"
timeout = "450ms"
)")};
};

TEST_F(Checked, AHostThatFailsDoesNotLeadAndStatusSaysWhy) {
    const Leadership first = mesh.await_leader("alpha");
    let_fail("alpha", "echo no space left; false");
    EXPECT_GT(mesh.await_leader("bravo").token, first.token);
    const cli::Json status = mesh.status("alpha");
    EXPECT_EQ(cli::text_of(status, "check"), "no space left");
    EXPECT_EQ(cli::text_of(*cli::election_of(status, {}), "hindrance"), "its check fails: no space left");
    std::filesystem::remove(bad("alpha"));
    (void)mesh.await_leader("alpha");
}

TEST_F(Checked, ACheckThatHangsOnAllHostsMovesNoLeaderAndEndsWithTheDaemon) {
    const Leadership first = mesh.await_leader("alpha");
    const protocol::Time begin = client::now();
    const std::filesystem::path pids = mesh.directory() / "pids";
    for (const std::string& node : mesh.names()) {
        let_fail(node, "trap '' TERM; sleep 1000 & echo $! >>" + pids.string() + "; yes >/dev/null & wait");
    }
    for (const std::string& node : mesh.names()) {
        mesh.await_status(node, "its check fails",
                          [](const cli::Json& status) { return cli::text_of(status, "health") == "fails"; });
    }
    EXPECT_EQ(mesh.await_leader("alpha"), first);
    mesh.expect_only(first, begin);
    for (const std::string& node : mesh.names()) EXPECT_EQ(mesh.terminate(node), 0);
    const auto is_left = [](const std::string& pid) {
        return content_of("/proc/" + pid + "/cmdline").contains("sleep");
    };
    EXPECT_TRUE(eventually([&] {
        const auto all = lines_of(content_of(pids));
        return !all.empty() && std::ranges::none_of(all, is_left);
    }));
}

}  // namespace
}  // namespace bellwether::tests
