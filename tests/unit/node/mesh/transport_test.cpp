// In real time, with real sockets on loopback.
#include "node/mesh/transport.hpp"

#include <memory>
#include <optional>
#include <set>

#include <gtest/gtest.h>
#include <zmq.hpp>

#include "tests/support/mesh_messages.hpp"
#include "tests/support/mesh_sockets.hpp"

namespace bellwether::node {
namespace {

using protocol::Heartbeat;
using protocol::LinkDown;
using protocol::NodeId;
using protocol::Received;
using tests::eventually;
using tests::find;
using tests::heartbeat_of;
using tests::one;
using tests::reply_of;
using tests::request_of;
using tests::three;
using tests::two;
using tests::value_of;

class TransportInRealTime : public ::testing::Test {
protected:
    std::unique_ptr<Transport> start(NodeId id) {
        return tests::patient_transport(context, config, config.nodes.at(id.value - 1U));
    }

    std::optional<Received> request_from_two(Transport& first, Transport& second) {
        std::optional<Received> request;
        (void)eventually([&] {
            second.send(one, request_of(two), {});
            request = find<protocol::VoteRequest>(tests::take(first));
            return request.has_value();
        });
        return request;
    }

    Config config = tests::mesh_of(3);
    zmq::context_t context;
};

TEST_F(TransportInRealTime, AHeartbeatReachesEveryPeerAndNobodyElse) {
    const auto first = start(one);
    const auto second = start(two);
    const auto third = start(three);
    for (Transport* peer : {second.get(), third.get()}) {
        std::optional<Received> heard;
        ASSERT_TRUE(eventually([&] {
            first->publish(heartbeat_of(one, 42));
            heard = find<Heartbeat>(tests::take(*peer));
            return heard.has_value();
        }));
        EXPECT_EQ(heard->from, one);
        EXPECT_EQ(std::get<Heartbeat>(heard->message), heartbeat_of(one, 42));
    }
    EXPECT_FALSE(find<Heartbeat>(tests::take(*first)));
}

TEST_F(TransportInRealTime, HeartbeatsArriveInOrderAndTheNewestIsNotLost) {
    const auto first = start(one);
    const auto second = start(two);
    ASSERT_TRUE(eventually([&] {
        first->publish(heartbeat_of(one, 1));
        return find<Heartbeat>(tests::take(*second)).has_value();
    }));
    EXPECT_GT(value_of(first->counters(), "heartbeat_bytes"), 20U);
    EXPECT_EQ(value_of(second->counters(), "heartbeat_bytes"), 0U);
    for (std::uint64_t sent = 2; sent <= 5; ++sent) first->publish(heartbeat_of(one, sent));
    std::vector<std::uint64_t> heard;
    ASSERT_TRUE(eventually([&] {
        if (const auto received = find<Heartbeat>(tests::take(*second))) {
            heard.push_back(std::get<Heartbeat>(received->message).sent.value);
        }
        return !heard.empty() && heard.back() == 5;
    }));
    EXPECT_TRUE(std::ranges::is_sorted(heard));
}

// 15.3
TEST_F(TransportInRealTime, NoMessageOfAPeerThatIsTooOldPassesAndItCountsAsARefusal) {
    const auto first = start(one);
    const auto second = start(two);
    ASSERT_TRUE(request_from_two(*first, *second));
    Heartbeat old = heartbeat_of(two);
    old.version = "0.11.0";
    const auto is_refusal = [](const protocol::Event& event) {
        const auto* down = std::get_if<LinkDown>(&event);
        return down != nullptr && down->is_refused;
    };
    ASSERT_TRUE(eventually([&] {
        second->publish(old);
        const auto events = tests::take(*first);
        EXPECT_FALSE(find<Heartbeat>(events));
        return std::ranges::any_of(events, is_refusal);
    }));
    EXPECT_EQ(first->safety_of(two)->fault, protocol::LinkFault::too_old);
    EXPECT_EQ(first->safety_of(two)->old_version, "0.11.0");

    const std::uint64_t so_far = value_of(first->counters(), "versions_refused");
    ASSERT_TRUE(eventually([&] {
        second->send(one, request_of(two), {});
        second->publish(old);
        EXPECT_FALSE(find<protocol::VoteRequest>(tests::take(*first)));
        return value_of(first->counters(), "versions_refused") > so_far + 10;
    }));

    ASSERT_TRUE(eventually([&] {
        second->publish(heartbeat_of(two, 2));
        return find<Heartbeat>(tests::take(*first)).has_value();
    }));
    EXPECT_TRUE(request_from_two(*first, *second));
}

TEST_F(TransportInRealTime, ARequestIsAnsweredAlongItsRoute) {
    const auto first = start(one);
    const auto second = start(two);
    const auto request = request_from_two(*first, *second);
    ASSERT_TRUE(request);
    EXPECT_EQ(request->from, two);
    EXPECT_EQ(std::get<protocol::VoteRequest>(request->message), request_of(two));

    first->send(two, reply_of(one), request->route);
    std::optional<Received> reply;
    ASSERT_TRUE(eventually([&] {
        reply = find<protocol::VoteReply>(tests::take(*second));
        return reply.has_value();
    }));
    EXPECT_EQ(reply->from, one);
    EXPECT_EQ(std::get<protocol::VoteReply>(reply->message), reply_of(one));
}

TEST_F(TransportInRealTime, APeerThatDiesIsALinkDown) {
    const auto first = start(one);
    auto second = start(two);
    ASSERT_TRUE(request_from_two(*first, *second));
    ASSERT_TRUE(eventually([&] {
        second->publish(heartbeat_of(two));
        return find<Heartbeat>(tests::take(*first)).has_value();
    }));
    second.reset();
    ASSERT_TRUE(eventually([&] {
        for (const protocol::Event& event : tests::take(*first)) {
            if (const auto* down = std::get_if<LinkDown>(&event)) return down->peer == two;
        }
        return false;
    }));
    second = start(two);
    EXPECT_TRUE(eventually([&] {
        (void)tests::take(*first);
        return value_of(first->counters(), "reconnects") >= 1;
    }));
}

TEST_F(TransportInRealTime, NothingIsQueuedForAPeerThatIsAway) {
    const auto first = start(one);
    first->send(two, request_of(one), {});
    first->send(two, reply_of(one), {});
    EXPECT_EQ(value_of(first->counters(), "sends_dropped"), 2U);
}

TEST_F(TransportInRealTime, AnObserverHearsTheVotersAndListensNowhere) {
    NodeConfig observer;
    observer.name = "watching";
    observer.id = {9};
    observer.role = Role::observer;
    config.nodes.push_back(observer);
    const auto first = start(one);
    const auto watching = tests::patient_transport(context, config, config.nodes.back());
    EXPECT_TRUE(eventually([&] {
        first->publish(heartbeat_of(one));
        return find<Heartbeat>(tests::take(*watching)).has_value();
    }));
    watching->publish(heartbeat_of({9}));
}

// Its role in the file does not matter, only that the mesh has not removed it yet.
TEST_F(TransportInRealTime, AnObserverThatStillVotesSpeaks) {
    config.nodes[1].role = Role::observer;
    const auto first = start(one);
    Transport second{context, config, config.nodes[1], nullptr, {}, /*votes=*/true, tests::patient_waits};
    EXPECT_TRUE(eventually([&] {
        second.publish(heartbeat_of(two));
        return find<Heartbeat>(tests::take(*first)).has_value();
    }));
}

// --- Other nodes while it runs ---

class NodesThatComeAndGoInRealTime : public TransportInRealTime {
protected:
    // Through a poller, as in the daemon.
    static bool hears(Transport& transport, Poller& poller, Transport& peer, NodeId id) {
        return eventually([&] {
            peer.publish(heartbeat_of(id));
            poller.wait(/*at_once=*/true);
            const auto heard = find<Heartbeat>(tests::take(transport));
            return heard && heard->from == id;
        });
    }
};

TEST_F(NodesThatComeAndGoInRealTime, ANewOneIsHeardAndAnotherOneNoMore) {
    const Config later = config;
    config.nodes.pop_back();
    const auto first = start(one);
    Poller poller;
    first->watch_with(poller);
    const auto second = start(two);
    config = later;
    const auto third = start(three);
    EXPECT_TRUE(hears(*first, poller, *second, two));
    EXPECT_EQ(first->safety_of(three), std::nullopt);

    first->change_nodes(config, config.nodes[0], nullptr);
    EXPECT_TRUE(hears(*first, poller, *third, three));
    EXPECT_TRUE(hears(*first, poller, *second, two));
    EXPECT_EQ(value_of(first->counters(), "reconnects"), 0U);

    config.nodes.erase(config.nodes.begin() + 1);
    second->publish(heartbeat_of(two));  // On its way.
    first->change_nodes(config, config.nodes[0], nullptr);
    EXPECT_EQ(first->safety_of(two), std::nullopt);
    first->send(two, request_of(one), {});
    EXPECT_EQ(value_of(first->counters(), "sends_dropped"), 1U);
    EXPECT_TRUE(eventually([&] {
        second->send(one, request_of(two), {});
        poller.wait(/*at_once=*/true);
        EXPECT_FALSE(find<protocol::VoteRequest>(tests::take(*first)));
        return value_of(first->counters(), "senders_unknown") > 0;
    }));
    EXPECT_TRUE(hears(*first, poller, *third, three));
}

TEST_F(NodesThatComeAndGoInRealTime, AnotherAddressIsConnectedTo) {
    const auto first = start(one);
    Poller poller;
    first->watch_with(poller);
    auto second = start(two);
    EXPECT_TRUE(hears(*first, poller, *second, two));
    second.reset();
    config.nodes[1].heartbeat.port = tests::free_port();
    config.nodes[1].vote.port = tests::free_port();
    second = start(two);
    first->change_nodes(config, config.nodes[0], nullptr);
    EXPECT_TRUE(hears(*first, poller, *second, two));
}

TEST_F(NodesThatComeAndGoInRealTime, OneThatMovesWithItsRestartIsFoundBeforeIt) {
    const auto first = start(one);
    const auto second = start(two);
    Poller poller;
    first->watch_with(poller);
    EXPECT_TRUE(hears(*first, poller, *second, two));
    config.nodes[1].heartbeat.port = tests::free_port();
    config.nodes[1].vote.port = tests::free_port();
    first->change_nodes(config, config.nodes[0], nullptr);
    EXPECT_TRUE(hears(*first, poller, *second, two));
    EXPECT_EQ(value_of(first->counters(), "reconnects"), 0U);
    // One that starts with the new file.
    second->listen_also(config.nodes[1]);
    const auto third = start(three);
    Poller other_poller;
    third->watch_with(other_poller);
    EXPECT_TRUE(hears(*third, other_poller, *second, two));
    EXPECT_TRUE(eventually([&] {
        third->send(two, request_of(three), {});
        return find<protocol::VoteRequest>(tests::take(*second)).has_value();
    }));
}

// The answer to the old question would lead to the old host.
TEST_F(NodesThatComeAndGoInRealTime, ANameThatIsGoneIsAskedForNoMore) {
    const auto first = start(one);
    for (int i = 0; i < 20; ++i) {
        config.nodes[1].heartbeat.host = config.nodes[1].vote.host = i % 2 == 0 ? "no-such-host.invalid" : "127.0.0.1";
        first->change_nodes(config, config.nodes[0], nullptr);
        (void)tests::take(*first);
    }
    const auto second = start(two);
    EXPECT_TRUE(request_from_two(*first, *second));
    EXPECT_TRUE(eventually([&] {
        second->publish(heartbeat_of(two));
        return find<Heartbeat>(tests::take(*first)).has_value();
    }));
}

TEST_F(TransportInRealTime, APortThatIsTakenIsNamed) {
    const auto first = start(one);
    try {
        const auto again = start(one);
        FAIL();
    } catch (const std::runtime_error& error) {
        const std::string text = error.what();
        EXPECT_NE(text.find(config.nodes[0].heartbeat.str()), std::string::npos) << text;
        EXPECT_NE(text.find("is taken"), std::string::npos) << text;
    }
}

TEST_F(TransportInRealTime, APeerIsFoundByItsName) {
    config.nodes[1].bind = Endpoint{"127.0.0.1", 0};
    config.nodes[1].heartbeat.host = "localhost";
    config.nodes[1].vote.host = "localhost";
    const auto first = start(one);
    const auto second = start(two);
    EXPECT_TRUE(eventually([&] {
        second->publish(heartbeat_of(two));
        return find<Heartbeat>(tests::take(*first)).has_value();
    }));
}

TEST_F(TransportInRealTime, TheCountersAreThereBeforeAnythingHappens) {
    const auto first = start(one);
    std::set<std::string> names;
    for (const auto& counter : first->counters()) names.insert(counter.name);
    EXPECT_TRUE(names.contains("sender_forged"));
    EXPECT_TRUE(names.contains("parts_refused"));
    EXPECT_TRUE(names.contains("sends_dropped"));
}

}  // namespace
}  // namespace bellwether::node
