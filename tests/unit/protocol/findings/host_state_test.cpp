#include "protocol/findings/host_state.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ranges>

#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(WorkerLine, IsEmptyInAMeshWithoutWorkers) { EXPECT_EQ(worker_line(seen_mesh()), ""); }

TEST(WorkerLine, NamesThoseThatLeadOrMissAVoterAndStaysShort) {
    Status status = seen_with_workers();
    EXPECT_EQ(worker_line(status), "200 workers (at most 256): web-1 leads indexer");
    for (std::uint16_t i = 100; i < 200; ++i) {
        status.workers.named.push_back(
            {.id = {i}, .name = "web-" + std::to_string(i), .leads = {ElectionName{}}, .misses = {{2}}});
    }
    EXPECT_EQ(worker_line(status),
              "200 workers (at most 256): web-1, web-100 and 99 more lead; web-100, web-101 and 98 more miss bravo");
}

TEST(TheStateOfAWorker, ListsAllThatIsWrongWithIt) {
    Status status = seen_with_workers();
    EXPECT_EQ(state_of_worker("web-1", status).text, "ok");
    status.workers.named[0].misses = {{2}};
    status.workers.obstacles = {{.fault = WorkerFault::drained, .workers = {"web-1"}},
                                {.fault = WorkerFault::held_back, .work = "mail", .workers = {"web-1"}},
                                {.fault = WorkerFault::unfit, .workers = {"web-2"}}};
    EXPECT_EQ(state_of_worker("web-1", status).text, "misses bravo, draining");
    status.workers.named[0].leads.clear();
    EXPECT_EQ(state_of_worker("web-1", status).text, "misses bravo, drained");
}

TEST(TheFindings, TellEachUnfinishedDrainOfAWorkerAndTheFinishedOnes) {
    Status status = seen_with_workers();
    status.workers.named.push_back({.name = "web-2", .leads = status.workers.named[0].leads});
    status.workers.obstacles = {{.fault = WorkerFault::drained, .workers = {"web-1", "web-2", "web-3"}}};
    EXPECT_THAT(findings(status) | std::views::transform(&Finding::sentence) | std::ranges::to<std::vector>(),
                testing::IsSupersetOf({testing::StartsWith("the drain of web-1 is not done"),
                                       testing::StartsWith("the drain of web-2 is not done"),
                                       testing::StartsWith("the worker web-3 is drained")}));
}

}  // namespace
}  // namespace bellwether::protocol
