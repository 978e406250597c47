#include "tools/cli/status/worker_line.hpp"

#include <gtest/gtest.h>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::cli {
namespace {

TEST(WorkerLine, IsEmptyInAMeshWithoutWorkers) { EXPECT_EQ(worker_line(protocol::seen_mesh()), ""); }

TEST(WorkerLine, NamesThoseThatLeadOrMissAVoterAndStaysShort) {
    protocol::Status status = protocol::seen_with_workers();
    EXPECT_EQ(worker_line(status), "200 workers (at most 256): web-1 leads indexer");
    for (std::uint16_t i = 100; i < 200; ++i) {
        status.workers.named.push_back(
            {.id = {i}, .name = "web-" + std::to_string(i), .leads = {protocol::ElectionName{}}, .misses = {{2}}});
    }
    EXPECT_EQ(worker_line(status),
              "200 workers (at most 256): web-1, web-100 and 99 more lead; web-100, web-101 and 98 more miss bravo");
}

TEST(WorkerLine, OnAWorkerPointsToAVoterThatIsUp) {
    protocol::Status status = protocol::seen_by_worker();
    status.peers.front().link_up = false;
    EXPECT_EQ(ask_a_voter(status, "keeps no history"),
              "web-2 is a worker, and keeps no history: run this command on a voter, such as charlie, or ask one with "
              "--url http://HOST:PORT");
}

}  // namespace
}  // namespace bellwether::cli
