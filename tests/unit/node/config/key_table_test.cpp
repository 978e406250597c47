#include "node/config/key_table.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/config/difference.hpp"
#include "node/config/setup.hpp"
#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

// rules_test.cpp asks for the keys that each table really has.
TEST(HomeOfAKey, IsItsTableOrTheTop) {
    EXPECT_EQ(home_of("lease"), "it belongs below a line [timing]");
    EXPECT_EQ(home_of("cluster"), "it belongs at the top of the file, above all tables");
    EXPECT_EQ(home_of("colour"), "");
    EXPECT_EQ(home_of(""), "");
}

TEST(TheKeyTable, HasNoKeyThatTheReferenceLacks) {
    const std::string reference = mesh_file::content_of(mesh_file::configs / "reference.toml");
    const auto expect_explained = [&](const auto& keys) {
        for (const auto& key : keys) {
            const std::string line = std::string{key.name} + " = ";
            EXPECT_TRUE(reference.contains("\n" + line) || reference.contains("\n# " + line)) << key.name;
        }
    };
    for (const MeshTable& table : mesh_tables()) expect_explained(table.keys);
    expect_explained(election_keys());
    expect_explained(node_keys());
}

// Nodes of earlier versions send the hash of exactly this text.
TEST(TheKeyTable, GivesTheTextThatAllVersionsCompare) {
    const Config config = mesh_file::parsed(mesh_file::with(
        "[elections.jobs]\ncandidate = 'session'\npriority = { bravo = 7 }\n[health]\ncommand = 'test -e \"a\"'\n"));
    EXPECT_EQ(config.safety_settings(), R"(cluster demo
lease 300ms
clock_drift_ppm 10000
voter 1 name=alpha priority=30
voter 2 name=bravo priority=1
voter 3 name=charlie priority=1
election default candidate=node preempt=true preempt_delay=2s handover_timeout=10s
election jobs candidate=session preempt=true preempt_delay=2s handover_timeout=10s
priority of bravo in jobs 7
health command="test -e \"a\"" file="" interval=2s timeout=1s rise=2 fall=3
)");
}

TEST(TheKeyTable, BringsFirstBootAndRequiredToTheProtocolByAReload) {
    const Config running = mesh_file::parsed(mesh_file::three_nodes);
    const Config read = mesh_file::parsed("first_boot = 'all'\n" + mesh_file::with("[election]\nrequired = true\n"));
    const protocol::Setup setup = setup_of(after_reload(running, read, {.name = "alpha"}), read.nodes.at(0));
    EXPECT_EQ(setup.first_boot, protocol::FirstBoot::all);
    EXPECT_TRUE(setup.elections.at(0).second.required);
    EXPECT_FALSE(setup.dynamic.required);
    EXPECT_EQ(setup.config_hash, running.safety_hash());
}

TEST(TheKeyTable, TakesWholeHostNamesForHttp) {
    EXPECT_EQ(mesh_file::parsed(mesh_file::with("[http]\nnames = ['Pool.Example.', '*']\n")).http_names,
              (std::vector<std::string>{"pool.example", "*"}));
    for (const std::string wrong : {"", "pool:80", "http://pool", "*.example"}) {
        const std::string said = mesh_file::errors_in(mesh_file::with("[http]\nnames = '" + wrong + "'\n"));
        EXPECT_NE(said.find("is not a host name"), std::string::npos) << wrong;
    }
}

}  // namespace
}  // namespace bellwether::node
