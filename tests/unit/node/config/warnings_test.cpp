#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "node/config/rules.hpp"
#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

TEST(Warnings, TellTheNumberOfVotersThatSurvivesNoMoreThanOneFewer) {
    const Config four = parsed(with(R"([[node]]
name = "delta"
id = 4
heartbeat = "tcp://127.0.0.1:7107"
vote = "tcp://127.0.0.1:7108"
)"));
    EXPECT_EQ(lines_of(four.warnings),
              "mesh.toml:2:1: 4 voters survive 1 failure, no more than 3 would: add one or make one an observer\n");
    const Config two = parsed(three_nodes.substr(0, three_nodes.rfind("[[node]]")));
    EXPECT_EQ(lines_of(two.warnings),
              "mesh.toml:2:1: two voters: if either fails, there is no leader: add a third voter, with priority = 0 if "
              "it must never lead\n");
}

TEST(Warnings, TellPortsThatTheHostMayGiveToOthers) {
    const Config config = parsed(replaced(replaced(three_nodes, ":7103", ":32768"), ":7104", ":60999"));
    EXPECT_EQ(lines_of(config.warnings),
              "mesh.toml:11:13: node.heartbeat: port 32768 (and 1 more) is one of 32768 to 60999, which this host uses "
              "for outgoing connections, so it may be taken: choose another port\n");
    EXPECT_TRUE(parsed(replaced(three_nodes, ":7103", ":61000")).warnings.empty());
}

TEST(Warnings, TellThatAnElectionThatIsNamedInheritsItsCandidate) {
    EXPECT_EQ(
        lines_of(parsed(with("[elections.backups]\npreempt = false\n")).warnings),
        "mesh.toml:18:12: elections.backups: takes candidate = \"node\" from [election], and so refuses `bellwether "
        "run` and other processes: write candidate = \"session\" if they should lead, or else candidate = \"node\"\n");
    EXPECT_EQ(lines_of(parsed(with("[elections.backups]\ncandidate = \"node\"\n")).warnings), "");
    EXPECT_EQ(
        lines_of(parsed(with("[election]\ncandidate = \"session\"\n[elections.backups]\npreempt = false\n")).warnings),
        "");
}

TEST(Warnings, TellThatTheStepsToEncryptionAreNoPlaceToStay) {
    std::string keyed{three_nodes};
    for (const std::string id : {"1", "2", "3"}) {
        const std::string line = "id = " + id;
        const std::string with_key = line + "\npublic_key = " + quote(std::string(40, id[0]));
        keyed = replaced(keyed, line, with_key);
    }
    const auto warnings = [&](const std::string& mode) {
        return lines_of(parsed("security = { mode = \"" + mode + "\", allow_plaintext = true }\n" + keyed).warnings);
    };
    EXPECT_EQ(warnings("off"), "");
    EXPECT_EQ(warnings("accept"),
              "mesh.toml:1:21: security.mode: \"accept\" still allows plain text: change it to \"enforce\" once all "
              "nodes have their keys\n");
    EXPECT_EQ(warnings("serve"),
              "mesh.toml:1:21: security.mode: \"serve\" still allows plain text: change it to \"enforce\" once all "
              "nodes have their keys\n");
    EXPECT_EQ(warnings("enforce"),
              "mesh.toml:1:50: security.allow_plaintext: has no effect with mode = \"enforce\": remove it, or a later "
              "change of the mode allows plain text without a warning\n");
}

TEST(Warnings, TellWhatAnObserverDoesNotNeedAndIsIgnored) {
    const Config config = parsed(with(R"([[node]]
name = "delta"
id = 4
role = "observer"
priority = 9
metadata = { a = 1 }
)"));
    EXPECT_EQ(lines_of(config.warnings), R"(mesh.toml:22:12: node.priority: ignored, as "delta" is an observer
mesh.toml:23:1: node.metadata: ignored, as "delta" is an observer
)");
}

TEST(Warnings, AreNoneForAnObserverThatMayStillVote) {
    const Config config = parsed(with(R"([[node]]
name = "delta"
id = 4
role = "observer"
priority = 9
metadata = { a = 1 }
heartbeat = "tcp://127.0.0.1:7107"
vote = "tcp://127.0.0.1:7108"
[elections.jobs]
candidate = "session"
priority = { delta = 50 }
)"));
    EXPECT_EQ(lines_of(config.warnings), "");
    EXPECT_EQ(config.nodes.back().priority.value, 9);
    EXPECT_FALSE(config.nodes.back().metadata.empty());
    EXPECT_EQ(config.nodes.back().priorities.size(), 1U);
}

TEST(Warnings, TellOfEqualsThatDoNotTakeOverFromEachOther) {
    const auto warnings_for = [](const std::string& priorities) {
        return lines_of(
            parsed(with("[elections.jobs]\ncandidate = \"session\"\npriority = " + priorities + "\n")).warnings);
    };
    EXPECT_EQ(
        warnings_for("{ bravo = 30 }"),
        "mesh.toml:20:14: elections.jobs.priority: \"bravo\" and \"alpha\" have the same priority, 30, so neither "
        "takes over from the other: give one of them more\n");
    EXPECT_EQ(warnings_for("{ bravo = 31 }"), "");
    EXPECT_EQ(warnings_for("{ charlie = 0 }"), "");
}

}  // namespace
}  // namespace bellwether::node
