#include "node/local/leader_publisher.hpp"

#include "tests/support/local_api.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;

class ALeaderPublisher : public LocalApiInRealTime {
protected:
    // Whether a process listens, as the node is told next.
    [[nodiscard]] std::optional<bool> next_listened() const {
        std::vector<LocalNews> news;
        (void)eventually([&] { return !(news = api->take()).empty(); });
        if (news.empty() || !is_about_listeners(news.front())) return std::nullopt;
        return std::get<protocol::Listened>(std::get<protocol::Event>(news.front())).is_heard;
    }
};

TEST_F(ALeaderPublisher, ANewSubscriberIsToldThePresentStateAtOnce) {
    start();
    announce("default");
    announce("other");
    auto socket = subscriber("leader/default/");
    const auto heard = hear(socket);
    ASSERT_TRUE(heard);
    EXPECT_EQ(heard->topic, "leader/default/");
    EXPECT_EQ(heard->announcement, announcement_of("default"));
    EXPECT_EQ(shown("default"), deadline);
    EXPECT_EQ(shown("other"), protocol::long_ago) << "no process was there to see it";
}

// Without listeners a node that leads gives no deadlines. A process that comes then is not told that it has none: the
// node is, and what it announces next goes to that process.
TEST_F(ALeaderPublisher, ANewSubscriberIsToldADeadlineThatTheNodeHadNotGiven) {
    start();
    announce("default");
    EXPECT_EQ(next_listened(), false);
    protocol::Announcement without = announcement_of("default");
    without.valid_until.reset();
    api->perform(protocol::Announce{without});
    EXPECT_EQ(shown("default"), protocol::long_ago);  // Also waits until the announcement is out.
    auto socket = subscriber("leader/default/");
    EXPECT_EQ(next_listened(), true);
    announce("default");
    const auto heard = hear(socket);
    ASSERT_TRUE(heard);
    EXPECT_EQ(heard->announcement, announcement_of("default"));
}

// Such as after the host has slept.
TEST_F(ALeaderPublisher, AProcessThatComesAfterALongSilenceIsToldDeadlinesToo) {
    start();
    announce("default");
    EXPECT_EQ(next_listened(), false);
    protocol::Announcement later = announcement_of("other");
    later.clock += std::chrono::hours{1};
    api->perform(protocol::Announce{later});
    EXPECT_EQ(next_listened(), false);
    auto socket = subscriber("leader/default/");
    EXPECT_EQ(next_listened(), true);
}

TEST_F(ALeaderPublisher, AHiddenDeadlineIsShownToNoSubscriber) {
    start();
    announce("default");
    EXPECT_EQ(shown("default"), protocol::long_ago);
    auto socket = subscriber("leader/default/");
    const auto heard = hear(socket);
    ASSERT_TRUE(heard);
    ASSERT_TRUE(heard->announcement);
    EXPECT_FALSE(heard->announcement->valid_until) << "it comes too late for the old one";
    announce("default");
    EXPECT_TRUE(hear(socket));
    EXPECT_EQ(shown("default"), deadline);
}

TEST_F(ALeaderPublisher, TheViewTellsTheSameWithoutADeadline) {
    start();
    announce("default");
    auto socket = subscriber("view/");
    const auto heard = hear(socket);
    ASSERT_TRUE(heard);
    EXPECT_EQ(heard->topic, "view/default/");
    ASSERT_TRUE(heard->announcement);
    EXPECT_FALSE(heard->announcement->valid_until);
    announce("default");
    EXPECT_EQ(shown("default"), protocol::long_ago);
}

TEST_F(ALeaderPublisher, AnEmptyPrefixIsToldEverything) {
    start();
    announce("default");
    auto socket = subscriber("");
    const auto first = hear(socket);
    const auto second = hear(socket);
    ASSERT_TRUE(first && second);
    EXPECT_EQ(first->topic, "leader/default/");
    EXPECT_EQ(second->topic, "view/default/");
    EXPECT_EQ(shown("default"), deadline);
}

// However the race between a subscription and an announcement ends.
TEST_F(ALeaderPublisher, EachDeadlineThatIsHeardCountsAsShown) {
    start();
    for (int round = 1; round <= 200; ++round) {
        const protocol::Time until = deadline + std::chrono::milliseconds{round};
        auto socket = subscriber("leader/");
        std::array<zmq::message_t, 2> parts;
        ASSERT_TRUE(eventually([&] {
            announce("default", until);
            return socket.recv(parts[0], zmq::recv_flags::dontwait).has_value();
        }));
        ASSERT_EQ(shown("default"), until) << "round " << round;
        socket.close();
        await_topics(0);
    }
}

TEST_F(ALeaderPublisher, ASubscriberThatVanishesIsNoticed) {
    start();
    std::optional<zmq::socket_t> socket = subscriber("leader/default/");
    await_topics(1);
    socket.reset();
    await_topics(0);
    announce("default");
    EXPECT_EQ(shown("default"), protocol::long_ago);
}

TEST_F(ALeaderPublisher, EveryOneOfAStormOfSubscribersIsTold) {
    start();
    announce("default");
    std::vector<zmq::socket_t> sockets;
    sockets.reserve(50);
    for (int i = 0; i < 50; ++i) sockets.push_back(subscriber("leader/default/"));
    for (zmq::socket_t& socket : sockets) ASSERT_TRUE(hear(socket));
}

TEST_F(ALeaderPublisher, ASubscriberThatComesWhileOthersAreGreetedIsGreetedToo) {
    start();
    for (int i = 0; i < 50; ++i) announce("a" + std::to_string(i));
    for (int i = 0; i < 200; ++i) announce("b" + std::to_string(i));
    std::vector<zmq::socket_t> sockets;
    for (int i = 0; i < 50; ++i) {
        auto wants_much = subscriber("leader/b");
        sockets.push_back(subscriber("leader/a" + std::to_string(i) + "/"));
    }
    // What they hear is not looked at: ThreadSanitizer would not remember any more that libzmq wrote it.
    zmq::message_t part;
    for (zmq::socket_t& socket : sockets) {
        ASSERT_TRUE(eventually([&] { return socket.recv(part, zmq::recv_flags::dontwait).has_value(); }));
    }
}

}  // namespace
}  // namespace bellwether::node
