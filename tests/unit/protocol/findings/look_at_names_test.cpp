#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

// Charlie runs a service under one name, and the others under another.
Status with_two_names(const char* of_charlie, const char* of_others) {
    Status status = seen_mesh();
    status.elections.push_back({.name = *ElectionName::parse(of_charlie),
                                .leader = {3},
                                .candidate = Candidacy::session,
                                .candidates = {{3}}});
    status.elections.push_back({.name = *ElectionName::parse(of_others),
                                .leader = {1},
                                .candidate = Candidacy::session,
                                .candidates = {{1}, {2}}});
    return status;
}

TEST(LookingAtNames, FindsASlipAndDoesNotAdviseToSpreadIt) {
    for (const char* slip : {"order", "orderss", "ordres", "orfers", "rders"}) {
        EXPECT_EQ(codes_found(with_two_names(slip, "orders")), "warning name_misspelt") << slip;
    }
    EXPECT_EQ(codes_found(with_two_names("send_mail", "send-mail")), "warning name_misspelt");
    const Finding found = findings(with_two_names("order", "orders")).at(0);
    EXPECT_EQ(found.sentence,
              "the name order may be misspelt: charlie runs order, while alpha and bravo run orders, so the same work "
              "may run twice");
    EXPECT_THAT(found.remedy, ::testing::HasSubstr("change the name to orders on charlie"));
}

TEST(LookingAtNames, LeavesThoseAloneThatDifferOnPurpose) {
    for (const auto& [one, other] : {std::pair{"queue1", "queue2"},
                                     {"web-a", "web-b"},
                                     {"queue", "queue2"},
                                     {"mail", "orders"},
                                     {"dump-hosta", "dump-hostb"}}) {
        EXPECT_EQ(codes_found(with_two_names(one, other)), "warning no_successor") << one;
    }
    Status status = with_two_names("order", "orders");
    status.elections[2].candidates.push_back({3});
    EXPECT_EQ(codes_found(status), "warning no_successor") << "charlie runs both";
    status = with_two_names("order", "orders");
    status.elections[1].is_declared = status.elections[2].is_declared = true;
    EXPECT_EQ(codes_found(status), "warning no_successor");
}

TEST(LookingAtNames, DoesNotTakeAnotherSetOfTheSameSizeForOneThatIsStopped) {
    Status status = with_two_names("orders", "emails");
    status.elections[1].is_declared = status.elections[1].required = true;
    status.elections[1].shards = status.elections[2].shards = 1;
    status.elections[1].leader = nobody;
    status.elections[1].candidates.clear();
    EXPECT_EQ(codes_found(status), "critical no_process");
}

TEST(LookingAtNames, TakesTheDeclaredOneForRight) {
    Status status = with_two_names("orders", "order");
    status.elections[1].is_declared = status.elections[1].required = true;
    EXPECT_THAT(findings(status).at(0).remedy, ::testing::HasSubstr("to orders on alpha and bravo"));
    status.elections[1].leader = nobody;
    status.elections[1].candidates.clear();
    EXPECT_EQ(codes_found(status), "critical no_process, warning name_misspelt");
    EXPECT_THAT(findings(status).at(0).remedy, ::testing::HasSubstr("to orders on alpha and bravo"));
}

TEST(LookingAtNames, FindsASlipInACrontab) {
    Status status = seen_mesh();
    status.jobs = {{.election = *ElectionName::parse("backup"), .callers = {"charlie"}},
                   {.election = *ElectionName::parse("backups"), .callers = {"alpha", "bravo"}}};
    EXPECT_EQ(codes_found(status), "warning name_misspelt");
}

TEST(LookingAtNames, FindsAShardWhoseElectionIsLedBySomethingElse) {
    Status status = seen_mesh();
    add_seen_set(status, "orders", 6);
    status.elections[4].shards = 0;
    complete_sets(status);
    EXPECT_EQ(codes_found(as_received(status)), "critical shard_name_taken");
    EXPECT_EQ(findings(status)[0].sentence,
              "shard 3 of orders has no worker: a process on alpha that is no shard leads orders-3");
    status.elections[4].candidate = Candidacy::node;
    for (ElectionStatus& election : status.elections) {  // `run` has ended on the refusal.
        if (election.shards != 0)
            election = {
                .name = election.name, .candidate = Candidacy::session, .service = Service::wanted, .shards = 6};
    }
    complete_sets(status);
    EXPECT_THAT(findings(status)[0].remedy, ::testing::HasSubstr("candidate = \"session\""));
}

TEST(LookingAtAShardThatHangsOnAllHosts, DoesNotAdviseToStartIt) {
    Status status = seen_mesh();
    add_seen_set(status, "orders", 3);
    ElectionStatus& shard = status.elections.back();
    shard.required = true;
    shard.leader = nobody;
    shard.candidates.clear();
    shard.standing_back = {{1}, {2}, {3}};
    EXPECT_EQ(codes_found(as_received(status)), "critical job_failed");
    EXPECT_THAT(findings(status).at(0).remedy,
                ::testing::EndsWith("restart that process, which also stops its other shards"));
}

TEST(LookingAtNames, DoesNotMissAServiceWhoseNameWasCorrected) {
    Status status = with_two_names("order", "orders");
    status.elections[1] = {
        .name = status.elections[1].name, .candidate = Candidacy::session, .service = Service::stopped};
    EXPECT_EQ(codes_found(status), "");
}

}  // namespace
}  // namespace bellwether::protocol
