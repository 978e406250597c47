#include "node/config/known_ids.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/support/mesh_file.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

class TheKnownIds : public ::testing::Test {
protected:
    TheKnownIds() { learn(std::string{three_nodes}); }
    void learn(const std::string& file) {
        const Config config = parsed(file);
        known_.learn(config, config.nodes.at(0));
    }
    std::string objection_to(const std::string& file) const {
        const Config config = parsed(file);
        return known_.objection(config, config.nodes.at(0)).value_or("");
    }
    KnownIds known_;
};

TEST_F(TheKnownIds, ObjectToAnotherOwnId) {
    EXPECT_THAT(objection_to(replaced(three_nodes, "id = 1", "id = 9")),
                ::testing::StartsWith("alpha has the id 1 in its state, and 9 in the file"));
}

TEST_F(TheKnownIds, AllowANewNameOrANewAddress) {
    EXPECT_EQ(objection_to(replaced(three_nodes, "charlie", "delta")), "");
    EXPECT_EQ(objection_to(replaced(three_nodes, ":7105", ":7205")), "");
}

TEST_F(TheKnownIds, ObjectToTheIdOfANodeThatLeftLongAgo) {
    const std::string other_host = replaced(replaced(three_nodes, "charlie", "delta"), ":7105", ":7205");
    learn(replaced(other_host, "id = 3", "id = 4"));
    EXPECT_THAT(objection_to(other_host), ::testing::StartsWith("delta has the id 3, which is that of charlie"));
}

}  // namespace
}  // namespace bellwether::node
