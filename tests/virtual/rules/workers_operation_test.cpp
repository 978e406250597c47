// docs/internals/rules.md 21.11 to 21.13: what all hosts learn of a worker, and what becomes of its work when voters
// restart.
#include <gtest/gtest.h>

#include <algorithm>

#include "protocol/workers/limits.hpp"
#include "protocol/workers/names.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// --- 21.11 ---

TEST(Workers, VotersObserversAndOtherWorkersAnnounceTheWorkerWithItsMetadata) {
    WorkerMesh mesh{{.nodes = 4, .observers = {4}}};
    const std::vector<std::uint8_t> metadata{0x81, 0xa1, 'a', 0x01};
    const Id watcher = mesh.add_worker("watcher");
    mesh.cut(watcher, 3);
    const Working web = mesh.join("web", {.metadata = metadata});
    mesh.elapse_until(all_announce("web"), 200ms);
    for (const Id host : mesh.nodes()) {
        const Announcement& said = mesh.announcement(host);
        EXPECT_EQ(said.leader_id, worker_id);
        EXPECT_EQ(said.token, Token{1001});
        EXPECT_EQ(said.metadata, metadata) << host;
        EXPECT_EQ(said.is_leader, host == web.host);
    }
}

TEST(Workers, AVoterThatMissesTheWorkerAnnouncesItByTheOthersAndDoesNotCampaign) {
    WorkerMesh mesh;
    const Id worker = mesh.add_worker("web");
    mesh.cut(worker, 3);
    const Working web{worker, mesh.campaign(worker, {.metadata = {0x81, 0xa1, 'a', 0x01}})};
    mesh.elapse_until(acts(web.session));
    (void)mesh.campaign(3);
    mesh.elapse_undisturbed(web, 6s);
    EXPECT_EQ(mesh.announcement(3).leader, "web");
    EXPECT_EQ(mesh.announcement(3).metadata.size(), 4U);
    EXPECT_EQ(mesh.election(3).campaigns, 0U);
    EXPECT_EQ(mesh.status(1).workers.named.at(0).misses, std::vector<NodeId>{{3}});
}

TEST(Workers, OneVoterThatHasHeardTheWorkerLetGoOutweighsTheOthers) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    mesh.cut(web.host, 2);
    mesh.cut(web.host, 3);
    mesh.resign(web.session);
    mesh.elapse_until(all_announce(""), 20ms);
    EXPECT_TRUE(mesh.is_bound(3));
    EXPECT_EQ(mesh.announcement(3).reason, Reason::session_ended);
}

TEST(Workers, AWorkerThatDiesIsAnnouncedNoLongerThanItsPromises) {
    WorkerMesh mesh;
    mesh.kill(mesh.join("web").host);
    mesh.elapse_until(all_announce(""), 320ms);
}

TEST(Workers, AWorkerWithTheNameOfTheAnnouncingHostOrOfANodeGetsASuffix) {
    WorkerMesh mesh;
    const Working first = mesh.join("web");
    const Working namesake = mesh.join("web");
    const Working like_a_node = mesh.join("n2", {.election = "other"});
    EXPECT_EQ(mesh.announcement(first.host).leader, "web");
    EXPECT_EQ(mesh.announcement(1).leader, "web");
    EXPECT_EQ(mesh.announcement(namesake.host).leader, with_suffix("web", mesh.instance(first.host).incarnation));
    EXPECT_EQ(mesh.announcement(1, "other").leader, with_suffix("n2", mesh.instance(like_a_node.host).incarnation));
    mesh.kill(first.host);
    mesh.elapse_until(acts(namesake.session), 320ms);
}

TEST(Workers, AStatusCountsAllWorkersAndNamesThoseThatLeadOrWouldBeNext) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    (void)mesh.join("waiting");
    const Status status = mesh.status(2);
    EXPECT_EQ(status.workers.count, 2U);
    EXPECT_EQ(status.workers.limit, 8U);
    ASSERT_EQ(status.workers.named.size(), 2U);
    EXPECT_EQ(status.workers.named[0].leads, std::vector{ElectionName{}});
    EXPECT_EQ(status.names_of(mesh.election(2).successors), std::vector<std::string>{"waiting"});
    EXPECT_EQ(status.name_of(mesh.election(2).leader), "web");
    EXPECT_EQ(mesh.election(2).ready_workers, 1U);
    EXPECT_TRUE(mesh.status(web.host).is_worker);
}

TEST(Workers, AWorkerTellsTheVotersForAWhileHowItsWorkHasEnded) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    mesh.resign(web.session, {.exit_status = 3});
    mesh.elapse(10ms);
    const std::vector<WorkEnd> ends{{.token{1001}, .exit_status = 3}};
    EXPECT_EQ(mesh.last<WorkerHeartbeat>(web.host, 1).ends, ends);
    mesh.elapse(2s);
    EXPECT_TRUE(mesh.last<WorkerHeartbeat>(web.host, 1).ends.empty());
}

// --- 21.12 ---

bool awaits_a_worker(const Cluster& cluster, Id voter) {
    return std::ranges::any_of(cluster.status(voter).workers.named, &WorkerStatus::is_awaited);
}

TEST(Workers, ARestartOfEachVoterInTurnStopsNoWork) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    (void)mesh.join("waiting");
    for (const Id voter : {Id{3}, Id{1}, Id{2}}) {
        mesh.kill(voter);
        mesh.elapse_undisturbed(web, 1s);
        mesh.start(voter);
        while (!mesh.has_failed() && (!mesh.status(voter).votes || awaits_a_worker(mesh, voter))) {
            mesh.elapse_undisturbed(web, 1ms);
        }
    }
    mesh.elapse_undisturbed(web, 1s);
    EXPECT_EQ(mesh.leaderships().size(), 1U);
}

TEST(Workers, AVoterThatLosesItsDiskStopsNoWorkAndTokensGoOnRising) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    const Working next = mesh.join("next");
    mesh.kill(1);
    mesh.wipe(1);
    mesh.start(1);
    mesh.elapse_undisturbed(web, 2s);
    mesh.kill(2);
    mesh.elapse_undisturbed(web, 1s);
    mesh.kill(web.host);
    mesh.elapse_until(acts(next.session), 400ms);
    EXPECT_GT(mesh.token(next), Token{1001});
}

TEST(Workers, ARestartedVoterAwaitsAWorkerUntilThatReportsTheLink) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    mesh.kill(1);
    mesh.cut_one_way(1, web.host);
    mesh.start(1);
    mesh.elapse_undisturbed(web, 2s);
    EXPECT_TRUE(awaits_a_worker(mesh, 1));
    EXPECT_FALSE(awaits_a_worker(mesh, 2));
    mesh.heal();
    mesh.elapse_undisturbed(web, 200ms);
    EXPECT_FALSE(awaits_a_worker(mesh, 1));
}

TEST(Workers, ARestartedVoterAwaitsAWorkerForAMinuteAtMost) {
    WorkerMesh mesh;
    const Working web = mesh.join("web");
    mesh.kill(1);
    mesh.cut(1, web.host);
    mesh.start(1);
    mesh.elapse(workers_are_awaited_for - 1ms);
    EXPECT_TRUE(awaits_a_worker(mesh, 1));
    mesh.elapse(1ms);
    EXPECT_FALSE(awaits_a_worker(mesh, 1));
}

// --- 21.13 ---

// The voters come back with disks of the given past, and know nothing of the worker.
void found_anew(WorkerMesh& mesh, MeshId identity, Term floor) {
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) mesh.kill(voter);
    mesh.elapse(10ms);  // Their last heartbeats are lost.
    for (const Id voter : {Id{1}, Id{2}, Id{3}}) {
        Durable disk = mesh.disk(voter);
        disk.membership.mesh = identity;
        disk.floor = floor;
        mesh.restore(voter, disk);
        mesh.start(voter);
    }
    mesh.elapse(1s);
}

// The process of a worker joins again when its daemon has begun a new life.
void expect_a_new_life(WorkerMesh& mesh, Id worker) {
    const Condition gives_up{"it gives up",
                             [](const Cluster& cluster) { return cluster.decisions(Rule::worker_stranded) > 0; }};
    const Instance before = mesh.instance(worker);
    (void)mesh.campaign(worker);
    mesh.elapse_without(gives_up, stranded_after - 2s);
    mesh.elapse_until(gives_up, 30s);
    mesh.elapse(1ms);
    EXPECT_NE(mesh.instance(worker), before);
    mesh.elapse_until(acts(mesh.campaign(worker)), 1s);
}

TEST(Workers, AWorkerBeginsANewLifeAMinuteAfterTheMeshHasGotAnotherIdentity) {
    WorkerMesh mesh;
    found_anew(mesh, {7}, {});
    const Id worker = mesh.add_worker("web");
    mesh.elapse(1s);
    found_anew(mesh, {8}, {});
    expect_a_new_life(mesh, worker);
}

TEST(Workers, AWorkerBeginsANewLifeAMinuteAfterItsTermsWereRefusedAsTooHigh) {
    WorkerMesh mesh;
    found_anew(mesh, {7}, {5000});
    const Id worker = mesh.add_worker("web");
    mesh.elapse(1s);
    found_anew(mesh, {7}, {});
    expect_a_new_life(mesh, worker);
}

TEST(Workers, AWorkerWaitsInOneLifeForVotersThatAreDown) {
    WorkerMesh mesh;
    for (const Id voter : {Id{1}, Id{2}}) mesh.kill(voter);
    const Working web = mesh.join("web");
    mesh.elapse(stranded_after + 10s);
    EXPECT_EQ(mesh.decisions(Rule::worker_stranded), 0U);
    mesh.start(1);
    mesh.elapse_until(acts(web.session), 1s);
}

}  // namespace
}  // namespace bellwether::tests
