// docs/internals/protocol.md 6.3, 6.4 and 14.4: a voter with an empty disk, beside other leases and other lists.
#include <vector>

#include <gtest/gtest.h>

#include "tests/virtual/mesh/changing_mesh.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;

// 6.4. Node 1 has the echo of 2 from when 2 was new. Later it sees 2 intact, but under an older list, so it does not
// take the ceiling of 2. Only 2 and 3 know the last term.
TEST(EmptyDisks, AVoterCountsAsIntactOnlyByAHeartbeatWhoseCeilingWasTaken) {
    const std::vector<Id> five{1, 2, 3, 4, 5};
    Cluster mesh{{.nodes = 6,
                  .observers = {6},
                  .asleep = {6},
                  .params = {.lease = 1s},
                  .election = {.candidate = Candidacy::session},
                  .keeps_story = false}};
    const auto lead_once = [&](Id node) {
        const SessionId session = mesh.campaign(node, {.election = "work"});
        mesh.elapse_until(acts(session));
        const Term term = term_of(mesh.process(session).token);
        mesh.resign(session);
        mesh.elapse(300ms);
        return term;
    };
    mesh.elapse(2s);
    begin_change(mesh, 4, {5, 3}, {1, 2, 3, 4, 5, 6});
    mesh.stall_disk(4);  // Its first list waits for the disk.
    name_voters(mesh, five, five);
    mesh.split({1, 2, 3}, {4, 5});
    lead_once(3);
    lead_once(3);
    const Term used = lead_once(3);

    mesh.kill(1);
    mesh.kill(2);
    mesh.cut(1, 3);
    for (const Id node : {Id{1}, Id{2}}) {
        for (const Id other : {Id{4}, Id{5}}) mesh.heal(node, other);
    }
    mesh.cut(1, 5);
    install_voter(mesh, 1, five);
    mesh.elapse(500ms);
    install_voter(mesh, 2, five);
    mesh.heal(1, 5);
    mesh.elapse(3800ms);
    mesh.isolate(1);
    mesh.elapse(1s);
    ASSERT_FALSE(mesh.disk(2).new_state);
    mesh.isolate(2);
    mesh.unstall_disk(4);
    for (const Id other : {Id{4}, Id{5}}) mesh.heal(1, other);
    mesh.elapse(500ms);
    mesh.heal_one_way(2, 1);
    mesh.heal_one_way(1, 2, Channel::votes);
    mesh.elapse(1s);
    mesh.cut(1, 2);
    if (mesh.disk(1).new_state) mesh.heal();
    EXPECT_GT(lead_once(1), used);
}

// 6.3. The lease falls from 18 s to 1 s. Node 3 has not restarted yet, and counts on the old promise of 2.
TEST(EmptyDisks, AVoterOfNewStateOutwaitsTheLongestLeaseThatItHears) {
    Cluster mesh{{.params = {.heartbeat = 250ms, .lease = 18s, .campaign_timeout = 250ms},
                  .election = {.candidate = Candidacy::session},
                  .keeps_story = false}};
    const auto shorten = [&](Id node) {
        mesh.kill(node);
        mesh.change(node, [&](protocol::Setup& setup) { setup.params.lease = 1s; });
    };
    mesh.elapse(19s);
    const SessionId first = mesh.campaign(3, {.election = "work"});
    mesh.elapse_until(acts(first));
    shorten(1);
    mesh.start(1);
    mesh.elapse(20s);
    const SessionId second = mesh.campaign(1, {.election = "work"});
    shorten(2);
    install_voter(mesh, 2, {1, 2, 3});
    mesh.elapse(5s);
    mesh.isolate(3);
    mesh.elapse(20s);
    mesh.heal();
    mesh.elapse(5s);
    EXPECT_FALSE(mesh.disk(2).new_state);
    EXPECT_TRUE(mesh.acts(first) || mesh.acts(second));
}

// 6.3. The worker has not got the new timing yet.
TEST(EmptyDisks, AVoterOfNewStateAlsoOutwaitsTheLeaseOfAWorker) {
    WorkerMesh mesh{{.keeps_story = false}};
    mesh.kill(2);
    install_voter(mesh, 2, {1, 2, 3});
    WorkerHeartbeat said = mesh.made_up_heartbeat();
    said.heartbeat.lease = 6s;
    mesh.say(2, said);
    const Condition votes{"2 votes", [](const Cluster& all) { return !all.disk(2).new_state; }};
    mesh.elapse_without(votes, 6s);
    mesh.elapse_until(votes, 1s);
}

// 14.4. Node 5 wins "work" by 3 and 4 in the last moment of the old list, and these three have a lease of 4 s. The
// others have 1 s. Then 3 and 4 return one after the other with an empty disk and the short lease, as 6.3 allows. If
// their word counted, node 1 would take the next step within the lease of 5, and 1, 2 and 6 would elect a second
// leader.
TEST(EmptyDisks, AVoterOfNewStateDoesNotCountForTheWaitBecauseItHasForgottenItsPromises) {
    Cluster mesh{{.nodes = 6,
                  .priorities = {{1, 90}},
                  .observers = {6},
                  .asleep = {1, 2, 3, 4, 5, 6},
                  .params = {.lease = 1s},
                  .election = {.candidate = Candidacy::session},
                  .keeps_story = false}};
    const std::vector<Id> wanted{1, 2, 4, 5, 6};
    const auto set_lease = [&](Id node, Duration length) {
        mesh.change(node, [&](protocol::Setup& setup) { setup.params.lease = length; });
    };
    const auto connect = [&](Id node) {
        for (const Id other : {Id{1}, Id{2}, Id{6}}) mesh.heal(node, other);
    };
    const auto replace_disk = [&](Id node) {
        mesh.kill(node);
        set_lease(node, 1s);
        install_voter(mesh, node, {1, 2, 3, 4, 5, 6});
    };
    const auto await_list = [&](std::uint64_t number, Duration at_most) {
        const TrueTime end = mesh.now() + at_most;
        const auto is_over = [&](const Cluster& all) {
            return all.now() >= end || has_list_number(1, number).holds(all);
        };
        mesh.elapse_until({"the time is over", is_over});
    };
    mesh.split({1, 2, 6}, {4, 5});
    for (const Id node : {Id{3}, Id{4}, Id{5}}) set_lease(node, 4s);
    for (const Id node : {Id{1}, Id{2}, Id{3}, Id{4}, Id{5}}) mesh.start(node);
    mesh.elapse(5s);
    begin_change(mesh, 1, {2, 3, 4, 5}, wanted);
    install_voter(mesh, 6, wanted);
    mesh.elapse_until(has_list_number(1, 1001));

    mesh.split({1, 2, 6}, {3});
    const SessionId first = mesh.campaign(5, {.election = "work"});
    mesh.elapse_until(acts(first), 200ms);
    mesh.elapse(60ms);
    mesh.isolate(5);
    replace_disk(3);
    mesh.cut(3, 4);
    connect(3);
    mesh.elapse(400ms);
    connect(4);  // Its support keeps node 1 the leader of `_voters`, and it copies the records.
    await_list(1003, 900ms);
    replace_disk(4);
    mesh.elapse(400ms);
    connect(5);  // Likewise.
    await_list(1004, 900ms);
    mesh.elapse(20ms);
    mesh.isolate(5);
    const SessionId second = mesh.campaign(1, {.election = "work"});
    mesh.elapse_without(acts(second), 1150ms);
    EXPECT_TRUE(mesh.acts(first));

    mesh.heal();
    mesh.elapse_until(has_voters(1, wanted), 60s);
}

}  // namespace
}  // namespace bellwether::tests
