#include "node/config/next_voters.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;
using Dangers = std::vector<std::string>;

// Named and numbered after the call signs, with ports of their own.
std::string node(const std::string& name, int id, const std::string& more = "") {
    const std::string port = "tcp://127.0.0.1:7" + std::to_string(100 + 2 * id);
    return "[[node]]\nname = \"" + name + "\"\nid = " + std::to_string(id) + "\nheartbeat = \"" + port +
           "\"\nvote = \"" + port.substr(0, port.size() - 1) + std::to_string(2 * id % 10 + 1) + "\"\n" + more;
}

const std::string as_observer = "role = \"observer\"\n";

Dangers dangers(const std::string& nodes, const std::string& top = "") {
    const Config running = parsed("cluster = \"demo\"\n" + node("alpha", 1) + node("bravo", 2) + node("charlie", 3));
    return dangers_of(parsed("cluster = \"demo\"\n" + top + nodes),
                      {.nodes = running.nodes, .voters = {{1}, {2}, {3}}});
}

TEST(OtherVoters, AreNoDangerOneByOneOrWhileAMajorityStays) {
    const std::string first = node("alpha", 1) + node("bravo", 2);
    EXPECT_EQ(dangers(first), Dangers{});
    EXPECT_EQ(dangers(first + node("delta", 4)), Dangers{});
    EXPECT_EQ(dangers(first + node("charlie", 3) + node("delta", 4) + node("echo", 5)), Dangers{});
}

TEST(OtherVoters, NeedAMajorityOfThePresentOnesInTheFile) {
    const std::string text =
        "the file drops too many voters, and a change needs a majority of the present ones. If that is not meant, "
        "restore the file; otherwise keep bravo and charlie in the file, with their endpoints and role = \"observer\", "
        "until the change "
        "is done. If they will never run again, see \"A majority is lost for good\" in docs/recovery.md";
    EXPECT_EQ(dangers(node("alpha", 1)), Dangers{text});
    EXPECT_EQ(dangers(node("alpha", 1) + "[[node]]\nname = \"bravo\"\nid = 2\n" + as_observer), Dangers{text});
    EXPECT_EQ(dangers(node("alpha", 1) + node("bravo", 2, as_observer)), Dangers{});
}

TEST(OtherVoters, NeverHaveTheIdOfAnotherHost) {
    const std::string first = node("alpha", 1) + node("bravo", 2);
    std::string delta = node("delta", 5);
    delta.replace(delta.find("id = 5"), 6, "id = 3");
    EXPECT_EQ(dangers(first + delta),
              Dangers{"delta has the id 3, which is that of charlie: another host needs an id of "
                      "its own, such as 4"});
    EXPECT_EQ(dangers(first + node("renamed", 3)), Dangers{});
    delta.replace(delta.find("delta"), 5, "charlie");
    EXPECT_EQ(dangers(first + delta), Dangers{});  // It has moved.
}

TEST(OtherVoters, ThatCouldElectALeaderAloneMustKnowThatTheMeshHasRun) {
    const std::string all = node("alpha", 1, as_observer) + node("bravo", 2, as_observer) + node("charlie", 3) +
                            node("delta", 4) + node("echo", 5);
    EXPECT_EQ(dangers(all), Dangers{"a majority of the voters would be new (delta and echo): if that is meant, write "
                                    "established = true at the top of the "
                                    "file, so that they do not take their start for the first one of the mesh"});
    EXPECT_EQ(dangers(all, "established = true\n"), Dangers{});
}

TEST(OtherVoters, AreNotQuestionedAgainIfTheRunningFileWantsTheSame) {
    const Config read = parsed(three_nodes);
    PresentMesh mesh{.nodes = read.nodes, .voters = {{1}}, .wanted_voters = {{1}, {2}, {3}}, .established = false};
    EXPECT_EQ(dangers_of(read, mesh), Dangers{});
    mesh.established = true;
    EXPECT_EQ(dangers_of(read, mesh).size(), 1U) << "the file takes `established` out";
    mesh.established = false;
    mesh.wanted_voters = {{1}};
    EXPECT_EQ(dangers_of(read, mesh).size(), 1U) << "the file brings back voters that were removed";
}

}  // namespace
}  // namespace bellwether::node
