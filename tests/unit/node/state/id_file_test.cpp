#include "node/state/id_file.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include <optional>

#include "node/exit_status.hpp"
#include "tests/support/mesh_file.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using protocol::NodeId;

TEST(TheIdFile, OfAnEarlierVersionIsBelievedAndFilled) {
    const tests::TemporaryDirectory state;
    std::ofstream{state.path() / "id"} << "1\n";
    const Config config = mesh_file::parsed(mesh_file::three_nodes);
    EXPECT_THROW((IdFile{state.path(), config, config.nodes[1], false}), WrongCall);
    EXPECT_EQ(mesh_file::content_of(state.path() / "id"), "1\n");
    IdFile{state.path(), config, config.nodes[1], true}.remember(config, config.nodes[1]);
    const KnownIds known = KnownIds::read(state.path());
    EXPECT_EQ(known.own, NodeId{2});
    ASSERT_EQ(known.nodes.size(), 3U);
    EXPECT_EQ(known.nodes[2].vote, config.nodes[2].vote);
}

TEST(TheIdFile, ThatCannotBeWrittenStillKnowsTheNodes) {
    const Config config = mesh_file::parsed(mesh_file::three_nodes);
    IdFile file{"/nowhere", config, config.nodes[0], false};
    file.remember(config, config.nodes[0]);
    EXPECT_EQ(file.nodes().size(), 3U);
}

}  // namespace
}  // namespace bellwether::node
