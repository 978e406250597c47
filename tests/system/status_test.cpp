// What `bellwether status` says of hosts with a network each: which address does not answer, whose settings differ, and
// that two daemons run as one node.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

class StatusOfHostsInRealTime : public ::testing::Test {
protected:
    void SetUp() override {
        if (!Lan::can_be_made()) GTEST_SKIP() << "root and iproute2 are needed for hosts with a network each";
        lan = std::make_unique<Lan>(4);  // The last one has no node of its own.
        mesh = std::make_unique<RealMesh>(MeshPlan{.priorities = {30, 20, 10}, .lan = lan.get()});
        mesh->start_all();
        (void)mesh->await_leader("alpha");
    }

    void await_words(const std::string& run_dir, const std::string& words) const {
        std::string shown;
        EXPECT_TRUE(eventually(
            [&] {
                shown = run({.program = bellwether(), .arguments = {"status", "--run-dir", run_dir}}).output;
                return shown.find(words) != std::string::npos;
            },
            30s))
            << "not \"" << words << "\" but:\n"
            << shown;
    }

    // The file of the mesh with one text in place of another.
    [[nodiscard]] std::filesystem::path changed_config(const std::string& before, const std::string& after) const {
        std::string text = content_of(mesh->config());
        const std::size_t at = text.find(before);
        EXPECT_NE(at, std::string::npos);
        text.replace(at, before.size(), after);
        auto file = mesh->directory() / "changed.toml";
        std::ofstream{file} << text;
        return file;
    }

    std::unique_ptr<Lan> lan;
    std::unique_ptr<RealMesh> mesh;
};

TEST_F(StatusOfHostsInRealTime, NamesTheAddressThatDoesNotAnswerAndWhy) {
    mesh->kill("bravo");
    await_words(mesh->run_dir("alpha"),
                "cannot reach " + mesh->heartbeat_endpoint("bravo") + " (heartbeats): connection refused");
    mesh->start("bravo");
    (void)mesh->await_leader("alpha");
    mesh->unplug("charlie");
    await_words(mesh->run_dir("alpha"),
                "cannot reach " + mesh->heartbeat_endpoint("charlie") + " (heartbeats): no answer");
}

TEST_F(StatusOfHostsInRealTime, NamesTheSettingsThatDiffer) {
    (void)mesh->terminate("charlie");
    Launch launch = mesh->launch_of("charlie");
    launch.arguments.front() = changed_config("lease = \"2000ms\"", "lease = \"3s\"");
    mesh->start("charlie", launch);
    await_words(mesh->run_dir("alpha"), "charlie has other settings than alpha: lease (2s on alpha, 3s on charlie)");
    await_words(mesh->run_dir("charlie"), "alpha has other settings than charlie: lease (3s on charlie, 2s on alpha)");
}

TEST_F(StatusOfHostsInRealTime, SaysOnAllNodesThatTwoDaemonsRunAsOne) {
    Launch launch = mesh->launch_of("bravo");
    launch.arguments = {changed_config("name = \"bravo\"", "name = \"bravo\"\nbind = \"0.0.0.0\""),
                        "--node",
                        "bravo",
                        "--state-dir",
                        mesh->directory() / "cloned-state",
                        "--run-dir",
                        mesh->directory() / "cloned"};
    launch.network = lan->network(3);
    launch.output = mesh->directory() / "clone.log";
    const ChildProcess clone{launch};
    const std::string words = "two daemons run as bravo, on " + lan->address(1) + " and " + lan->address(3);
    for (const std::string node : {"alpha", "bravo", "charlie"}) await_words(mesh->run_dir(node), words);
    await_words(mesh->directory() / "cloned/test/bravo", words);
    EXPECT_EQ(mesh->order("alpha", {"status", "--check"}).status, 1);
}

}  // namespace
}  // namespace bellwether::tests
