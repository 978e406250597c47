#include "node/config/sections.hpp"

#include <gtest/gtest.h>

#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

TEST(ADraft, HasThePlacesOfValidValuesAndTheDefaultsOfOthers) {
    const auto document = parse_document(mesh_file::with("[timing]\nheartbeat = \"60ms\"\nlease = true\n"));
    ConfigErrors errors;
    const Draft draft = read_sections(document.value(), errors);
    EXPECT_EQ(errors.size(), 1U);
    EXPECT_EQ(draft.places.heartbeat, (Place{19, 13}));
    EXPECT_EQ(draft.places.nodes.at(0).priority, (Place{5, 12}));
    EXPECT_FALSE(draft.places.lease);
    EXPECT_FALSE(draft.places.timing_is_good);
    EXPECT_EQ(draft.config.params.lease, protocol::Params{}.lease);
}

}  // namespace
}  // namespace bellwether::node
