#include "node/config/worker_rules.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/difference.hpp"
#include "node/config/next_voters.hpp"
#include "node/config/setup.hpp"
#include "tests/support/mesh_file.hpp"
#include "tests/support/workers_files.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

std::string errors_with_workers(std::string_view what, std::string_view by) {
    return errors_in(replaced(with_workers(), what, by));
}

Config keyed_without_workers() { return parsed(replaced(with_workers(), workers_table(), "")); }

std::size_t workers_served_by(const Config& config, std::string_view name) {
    return setup_of(config, *config.find(name)).max_workers;
}

TEST(AMeshWithWorkers, ServesSoManyOnEachVoter) {
    EXPECT_EQ(workers_served_by(parsed(with_workers()), "alpha"), 256U);
    EXPECT_EQ(workers_served_by(parsed(with_workers("max = 4096\n")), "bravo"), 4096U);
    EXPECT_EQ(workers_served_by(keyed_without_workers(), "alpha"), 0U);
    EXPECT_EQ(errors_in(with_workers("max = 4097\n")),
              "mesh.toml:27:7: workers.max: must be from 1 to 4096, not 4097\n");
}

TEST(AMeshWithWorkers, ServesThemOnAnObserverOnlyWhileItStillVotes) {
    Config config = parsed(replaced(with_workers(), "id = 3", "id = 3\nrole = 'observer'"));
    EXPECT_EQ(workers_served_by(config, "charlie"), 0U);
    config.present_voters = {{1}, {2}, {3}};
    EXPECT_EQ(workers_served_by(config, "charlie"), 256U);
}

TEST(AMeshWithWorkers, NeedsEncryptionThatIsEnforced) {
    for (const std::string mode : {"off", "accept", "serve"}) {
        EXPECT_EQ(errors_with_workers("enforce", mode),
                  "mesh.toml:25:2: workers: needs security.mode = \"enforce\", not " + quote(mode) +
                      ", or a worker could pose as a voter: docs/security.md says how a mesh gets there\n");
    }
}

TEST(AMeshWithWorkers, NeedsAKeyOfTheirOwn) {
    EXPECT_EQ(parsed(replaced(with_workers(), key_of('w'), "[" + key_of('w') + ", " + key_of('x') + "]"))
                  .workers.value_or(Workers{})
                  .public_keys.size(),
              2U);
    EXPECT_EQ(errors_with_workers(key_of('w'), key_of('b')),
              "mesh.toml:26:14: workers.public_key: " + key_of('b') +
                  " is already the node.public_key on line 17, each needs its own\n");
    EXPECT_EQ(errors_with_workers(key_of('w'), "'short'"),
              "mesh.toml:26:14: workers.public_key: \"short\" is not a key: 40 characters of Z85\n");
    EXPECT_TRUE(
        errors_with_workers(workers_table(), "[workers]\n").starts_with("mesh.toml:25:2: workers.public_key: missing"));
}

TEST(AMeshWithWorkers, NeedsAPortOfItsOwnOnEachVoter) {
    EXPECT_TRUE(errors_with_workers("workers = \"tcp://127.0.0.1:7123\"\n", "")
                    .starts_with("mesh.toml:11:1: node.workers: missing"));
    EXPECT_EQ(
        errors_with_workers("7123", "7112"),
        "mesh.toml:16:11: node.workers: tcp://127.0.0.1:7112 is already the node.vote on line 8, each needs its own\n");
    EXPECT_NE(errors_in(with_workers("[http]\nlisten = '127.0.0.1:7113'\n")).find("uses this port"), std::string::npos);
    EXPECT_NE(errors_with_workers("127.0.0.1:7113", "alpha.example:7113")
                  .find("node.workers: a node cannot listen on a name"),
              std::string::npos);
    EXPECT_NE(lines_of(parsed(replaced(with_workers(), "7113", "40000")).warnings).find("node.workers: port 40000"),
              std::string::npos);
}

TEST(AMeshWithWorkers, ListensForThemTwoPortsAboveThatOfBind) {
    const NodeConfig alpha = parsed(replaced(with_workers(), "id = 1", "id = 1\nbind = '0.0.0.0:9000'")).nodes.at(0);
    EXPECT_EQ(alpha.listener(alpha.workers).str(), "tcp://0.0.0.0:9002");
    EXPECT_EQ(errors_with_workers("id = 1", "id = 1\nbind = '0.0.0.0:65534'"),
              "mesh.toml:7:8: node.bind: workers are served two ports above this one: choose a port up to 65533\n");
    const Config colliding = parsed(replaced(with_workers(), "id = 1", "id = 1\nbind = '0.0.0.0:7119'"));
    EXPECT_NE(lines_of(colliding.collisions).find("and workers of \"alpha\""), std::string::npos);
}

TEST(AMeshWithWorkers, HasNoNodeWithTheirIdOrTheNameOfTheirKey) {
    EXPECT_TRUE(errors_with_workers("id = 3", "id = 65535")
                    .starts_with("mesh.toml:20:6: node.id: 65535 is the id of all workers"));
    EXPECT_TRUE(errors_with_workers("charlie", "workers").starts_with("mesh.toml:19:8: node.name: workers.secret"));
    EXPECT_EQ(errors_in(replaced(replaced(three_nodes, "id = 3", "id = 65535"), "bravo", "workers")), "");
}

TEST(AMeshWithWorkers, WaitsUntilARemovedNodeWithTheirIdVotesNoMore) {
    Config config = parsed(with_workers());
    config.present_voters = {{1}, {2}, {3}, protocol::worker_id};
    EXPECT_EQ(workers_served_by(config, "alpha"), 0U);
    const auto dangers = dangers_of(config, {config.nodes, config.present_voters});
    ASSERT_EQ(dangers.size(), 1U);
    EXPECT_TRUE(dangers[0].starts_with("the node with the id 65535 still votes"));
}

TEST(AMeshWithWorkers, BeginsAndEndsToServeThemByAReloadThatKeepsTheHash) {
    const Config without = keyed_without_workers();
    const Config read = parsed(replaced(with_workers("max = 9\n"), "7113", "7114"));
    EXPECT_EQ(differences(without, read),
              (std::vector<std::string>{"workers.public_key", "workers.max", "node.workers of alpha"}));
    const Config serving = after_reload(without, read, {.name = "alpha"});
    EXPECT_TRUE(differences(serving, read).empty());
    EXPECT_EQ(workers_served_by(serving, "alpha"), 9U);
    EXPECT_EQ(serving.safety_hash(), without.safety_hash());
    EXPECT_FALSE(after_reload(serving, without, {.name = "alpha"}).workers);
}

// A node of `--dev` starts without keys, and skips the quarantine that protects the lease of a worker.
TEST(AMeshWithWorkers, ServesNoneOnANodeThatWasStartedWithoutKeys) {
    const Config next = after_reload(parsed(three_nodes), parsed(with_workers()), {.name = "alpha"});
    EXPECT_EQ(workers_served_by(next, "alpha"), 0U);
}

TEST(APortForWorkers, WithoutTheirTableGetsAdvice) {
    EXPECT_TRUE(lines_of(keyed_without_workers().advice).starts_with("mesh.toml:9:11: node.workers: has no effect"));
}

}  // namespace
}  // namespace bellwether::node
