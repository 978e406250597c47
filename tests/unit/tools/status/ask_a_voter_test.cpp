#include "tools/cli/status/ask_a_voter.hpp"

#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::cli {
namespace {

TEST(AWorker, PointsToAVoterThatIsUp) {
    protocol::Status status = protocol::seen_by_worker();
    status.peers.front().link_up = false;
    EXPECT_EQ(ask_a_voter(status, "keeps no history"),
              "web-2 is a worker, and keeps no history: run this command on a voter, such as charlie, or ask one with "
              "--url http://HOST:PORT");
}

}  // namespace
}  // namespace bellwether::cli
