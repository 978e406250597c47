#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/readiness.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

using ::testing::HasSubstr;

// No worker may lead the required service.
Status seen_without_indexer(std::vector<WorkerObstacle> obstacles) {
    Status status = seen_with_workers();
    status.workers.named.clear();
    status.workers.obstacles = std::move(obstacles);
    status.elections.back() = {
        .name = status.elections.back().name, .candidate = Candidacy::session, .required = true, .was_on_worker = true};
    return status;
}

TEST(ObstaclesOfWorkers, HaveTheCodesOfNodes) {
    const auto codes_of = [](WorkerFault fault, const std::string& work = "") {
        Status status = seen_with_workers();
        status.workers.obstacles = {{fault, work, "60 min ahead of", {"w1", "w2"}}};
        EXPECT_THAT(findings(status).at(0).sentence, HasSubstr("the workers w1 and w2"));
        return codes_found(status);
    };
    EXPECT_EQ(codes_of(WorkerFault::drained), "warning drained");
    EXPECT_EQ(codes_of(WorkerFault::unfit), "warning host_check_fails");
    EXPECT_EQ(codes_of(WorkerFault::check_fails, "indexer"), "warning job_check_fails");
    EXPECT_EQ(codes_of(WorkerFault::work_fails, "indexer"), "warning job_failed");
    EXPECT_EQ(codes_of(WorkerFault::wrong_clock), "warning time_differs");
    EXPECT_EQ(codes_of(WorkerFault::crashes), "warning node_crashes");
    EXPECT_EQ(codes_of(WorkerFault::old_key), "info workers_have_old_key");
    EXPECT_EQ(codes_of(WorkerFault::trouble, "reload_refused"), "warning reload_refused");
}

TEST(ObstaclesOfWorkers, KeepRequiredWorkMissingOnlyIfItFailsOnItsLeader) {
    const auto is_missing = [](WorkerFault fault, const std::string& work, const std::string& worker) {
        Status status = seen_with_workers();
        status.elections.back().required = true;
        status.workers.obstacles = {{fault, work, "", {worker}}};
        return !what_is_missing(status).empty();
    };
    EXPECT_TRUE(is_missing(WorkerFault::work_fails, "indexer", "web-1"));
    EXPECT_TRUE(is_missing(WorkerFault::work_fails, "indexer", "web-1~3f9a"));
    EXPECT_FALSE(is_missing(WorkerFault::work_fails, "indexer", "web-12"));
    EXPECT_FALSE(is_missing(WorkerFault::work_fails, "mailer", "web-1"));
    EXPECT_FALSE(is_missing(WorkerFault::check_fails, "indexer", "web-1"));
}

TEST(ObstaclesOfWorkers, ComeFirstForPeopleAndProgramsGetWhatFollows) {
    const Status status = seen_without_indexer({{WorkerFault::check_fails, "indexer", "", {"w1"}}});
    ASSERT_EQ(findings(status).size(), 2U);
    EXPECT_EQ(findings(status).front().code, "no_candidate");
    EXPECT_THAT(findings(status).front().sentence, HasSubstr("the worker w1 is failing the check of the work"));
    const Findings told = for_people(findings(status));
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told.front().severity, Severity::critical);
    EXPECT_EQ(told.front().sentence,
              "the work of \"indexer\" does not pass its check on the worker w1: so \"indexer\" has no leader");
}

TEST(ObstaclesOfWorkers, AreToldOnceHoweverManyVotersAreMissed) {
    Status status = seen_without_indexer(
        {{WorkerFault::no_majority, "", "", {"w1"}}, {WorkerFault::held_back, "indexer", "", {"w1"}}});
    status.workers.named.push_back({.id = {65534}, .name = "w1", .misses = {{2}, {3}}});
    EXPECT_EQ(findings(status).size(), 3U);
    const Findings told = for_people(findings(status));
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told.front().sentence,
              "1 worker does not reach bravo: w1; the same holds for charlie; so \"indexer\" has no leader");
}

TEST(TheLossOfAllWorkers, IsTheCauseOfTheWorkThatRunsNowhere) {
    Status status = seen_without_indexer({});
    status.workers.count = 0;
    status.workers.last_lost = {"w1", "w2"};
    status.workers.last_lost_ago = 20s;
    const Findings told = for_people(findings(status));
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(told.front().sentence,
              "no worker reaches alpha any more: w1 and w2 fell silent 20 s ago; so \"indexer\" has no leader");
}

}  // namespace
}  // namespace bellwether::protocol
