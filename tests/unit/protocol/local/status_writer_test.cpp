#include <gtest/gtest.h>

#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

Status of_a_node() {
    Status status;
    status.cluster = "mesh";
    status.self = {1};
    status.name = "a";
    status.voter = true;
    status.priority = {10};
    status.incarnation = {77};
    status.now = Time{5s};
    status.heartbeat = 50ms;
    status.lease = 300ms;
    status.votes = true;
    status.voters = 3;
    status.quorum = 2;
    status.linked = 2;
    status.quorum_linked = true;
    status.config_hash = 9;
    status.membership = {.generation = 1, .phase = 0, .voters_hash = 5};
    status.floor = {2};
    status.condition = {.health = Health::unsure, .text = "no answer"};
    return status;
}

ElectionStatus led_by_it() {
    ElectionStatus election;
    election.role = RoleName::leader;
    election.term = {8};
    election.leader = {1};
    election.token = {8001};
    election.reason = Reason::elected;
    election.lease_left = 249'900us;
    election.bound_to = {1};
    election.bound_left = -3ms;
    election.eligible = Eligible::yes;
    election.priority = {5};
    election.preempts = true;
    election.handover_timeout = 10s;
    election.heir = {9};
    election.challenger = {1};
    election.candidates = {{1}, {9}};
    election.sessions = 2;
    election.session = {7};
    election.revoking = true;
    return election;
}

PeerStatus heard_lately() {
    PeerStatus peer;
    peer.id = {2};
    peer.name = "b";
    peer.voter = true;
    peer.incarnation = {88};
    peer.heard_ago = 12ms;
    peer.link_up = true;
    peer.round_trip = 1500us;
    peer.hears = {{1}, {2}, {9}};
    peer.security = "none";
    peer.hindrance = "wrong key";
    peer.differences = {"lease (300ms here, 1s there)"};
    peer.namesakes = {"10.0.0.2", "10.0.0.9"};
    peer.draining = true;
    peer.unfit = true;
    peer.version = "0.2.0";
    peer.own_priority = Priority{7};
    return peer;
}

bool contains(const std::string& text, std::string_view part) { return text.contains(part); }

std::string shown(const Status& status) {
    return to_json(encode_status(7, status, {{"frames_refused", 3}}, "0.1.0")).value();
}

TEST(StatusCodec, ANodeIsShownWithUnitsInItsNames) {
    EXPECT_EQ(shown(of_a_node()),
              R"({"v":1,"type":"status","id":7,"status":{"version":"0.1.0","cluster":"mesh","node":"a","node_id":1,)"
              R"("voter":true,"priority":10,"incarnation":77,"clock_ns":5000000000,"heartbeat_ms":50,"lease_ms":300,)"
              R"("votes":true,"quarantine_left_ms":0,"new_state":false,"draining":false,"leaving":false,)"
              R"("voters":3,"quorum":2,"linked":2,"quorum_linked":true,"config_hash":9,)"
              R"("membership":{"generation":1,"phase":0,"voters_hash":5},"floor":2,"clock_alarms":0,)"
              R"("refused_messages":0,"namesakes":[],"waiting_for_restart":[],"refused_reload":"",)"
              R"("tables_without_room":[],"stays_drained":false,"unfit":true,)"
              R"("health":"unsure","check":"no answer","voter_list":[],"voter_list_ids":[],"wanted_voters":[],)"
              R"("wanted_voters_ids":[],"change":"","joined_last":false,)"
              R"("first_boot_waits_for":[],"first_boot_waits_for_ids":[],)"
              R"("waking_waits_for":[],"waking_waits_for_ids":[],)"
              R"("lease_used_ms":null,"lease_used_paused_ms":0,"lease_used_ago_ms":0,)"
              R"("unreached":[],"unreached_ids":[],"troubles":[],"unix_s":0,"job_records":0,"shard_sets":[],)"
              R"("losses":[],"elections":[],"peers":[],"jobs":[],"pauses":[],"lock_circles":[],)"
              R"("forgotten":[],"work":[],"tells_of_work":false,)"
              R"("stands_aside_for":[],"stands_aside_for_ids":[],"other_mesh_is_idle":false,"tokens_up_to":0,)"
              R"("established":true,"counters":{"frames_refused":3}}})");
}

TEST(StatusCodec, NodesAreShownByNameAndById) {
    Status status = of_a_node();
    status.elections = {led_by_it()};
    EXPECT_TRUE(contains(shown(status),
                         R"({"name":"default","role":"leader","term":8,"leader":"a","leader_id":1,"token":8001,)"
                         R"("reason":"elected","lease_left_ms":249,"bound_to":"a","bound_to_id":1,"bound_left_ms":0,)"
                         R"("eligible":"yes","hindrance":"","hold_left_ms":0,"preempt":true,)"
                         R"("handover_timeout_ms":10000,"heir":"9","heir_id":9,)"
                         R"("challenger":"a","challenger_id":1,"sessions":2,"session":7,"revoking":true,"failures":0,)"
                         R"("cooldown_left_ms":0,"campaigns":0,"wins":0,"leader_changes":0,)"
                         R"("candidate":"node","candidates":["a","9"],"candidates_ids":[1,9],)"
                         R"("priority":5,"health":"passes","check":"","stays_out_ms":0,"required":false,)"
                         R"("job":{"health":"passes","check":""},"challenger_wait_ms":0,"fallen_from":0,)"
                         R"("waiting_node":null,"waiting_node_id":0,"preemption_wait_ms":0,"service":"no",)"
                         R"("shards":0,"waits_for_count":false,"standing_back":[],"set":"","shard":0,"declared":false,)"
                         R"("unchanged_for_ms":null,"let_go":false,"retried":false,"keeps_failing":false,)"
                         R"("timeout_follows_grace":false,"handover_time_ms":0,"paused":false,)"
                         R"("withholding":[],"withholding_ids":[],"resuming":false,"lost_session_left_ms":0,)"
                         R"("lock":false,"lock_awaits_undrain":false,"unheard_leader":null,"unheard_leader_id":0,)"
                         R"("supporters":[],"supporters_ids":[],"without_leader_ms":null,)"
                         R"("was_lock":false,"waiting":[],"holder_pid":0,"held_for_ms":null,"may_be_older":false})"))
        << shown(status);
}

TEST(StatusCodec, NobodyIsNull) {
    Status status = of_a_node();
    status.elections = {ElectionStatus{}};
    EXPECT_TRUE(contains(shown(status), R"("leader":null,"leader_id":0)"));
}

TEST(StatusCodec, APeerIsShownWithWhomItHears) {
    Status status = of_a_node();
    status.peers = {heard_lately()};
    EXPECT_TRUE(contains(shown(status),
                         R"({"name":"b","id":2,"voter":true,"priority":0,"incarnation":88,"heard_ago_ms":12,)"
                         R"("link_up":true,"round_trip_us":1500,"votes":false,"quarantine":false,"new_state":false,)"
                         R"("leaving":false,"same_membership":false,"same_config":false,)"
                         R"("hears":["a","b","9"],"hears_ids":[1,2,9],)"
                         R"("security":"none","hindrance":"wrong key",)"
                         R"x("differences":["lease (300ms here, 1s there)"],"namesakes":["10.0.0.2","10.0.0.9"],)x"
                         R"("draining":true,"unfit":true,"version":"0.2.0","own_priority":7,)"
                         R"("knows_later_life":false,"failing_jobs":[],"hindered_jobs":[],"other_mesh":false,)"
                         R"("rival_list":false,"voter_list":[],"voter_list_ids":[],)"
                         R"("wanted_voters":[],"wanted_voters_ids":[],)"
                         R"("unreached":[],"unreached_ids":[],"troubles":[],"crashes":0,"unix_s":0,)"
                         R"("link_fault":"none","unlisted":false,"silent":false,"heard_elsewhere":false})"))
        << shown(status);
}

TEST(StatusCodec, APeerThatWasNeverHeardSaysSo) {
    Status status = of_a_node();
    status.peers = {PeerStatus{}};
    EXPECT_TRUE(contains(shown(status), R"("heard_ago_ms":null)"));
    EXPECT_TRUE(contains(shown(status), R"("own_priority":null)"));
}

TEST(StatusCodec, ALargeMeshFits) {
    Status status = of_a_node();
    status.peers.assign(1024, heard_lately());
    status.elections.assign(1024, led_by_it());
    EXPECT_TRUE(to_json(encode_status(1, status, {}, "0.1.0")));
}

}  // namespace
}  // namespace bellwether::protocol
