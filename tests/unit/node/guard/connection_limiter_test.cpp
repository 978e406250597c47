// What one connection from another host can make a node hold in memory. In real time, with real sockets on loopback.
#include <algorithm>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <functional>
#include <iostream>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <arpa/inet.h>
#include <fcntl.h>
#include <malloc.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <gtest/gtest.h>
#include <zmq.hpp>

#include "node/guard/connection_limiter.hpp"
#include "node/guard/descriptor_limit.hpp"
#include "node/mesh/transport.hpp"
#include "node/os/descriptor.hpp"
#include "tests/support/benchmark.hpp"
#include "tests/support/flooder.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/raw_peer.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;
using tests::RawPeer;
using tests::resident_mb;
using tests::value_of;

constexpr std::size_t allowed_mb = 256;
constexpr auto allowed_turn = std::chrono::milliseconds{500};  // Without a limiter it is seconds, with one about 1 ms.

// By hand, as libzmq sends nothing of a message before its last part is there.
int connect_as_dealer(const Endpoint& target) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(target.port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    int fd = -1;
    do {
        close(fd);
        fd = socket(AF_INET, SOCK_STREAM, 0);
    } while (connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0);
    std::string greeting{"\xff\0\0\0\0\0\0\0\0\x7f\3\0NULL", 16};
    greeting.resize(64, '\0');
    const std::string ready{"\4\x1c\5READY\x0bSocket-Type\0\0\0\6DEALER", 30};
    const std::string hello = greeting + ready;
    (void)send(fd, hello.data(), hello.size(), MSG_NOSIGNAL);
    char answer[64 + 30];
    (void)recv(fd, answer, sizeof(answer), MSG_WAITALL);
    return fd;
}

void send_parts_without_end(const Endpoint& target) {
    constexpr char empty_part_with_more_to_come[] = {1, 0};
    std::string parts;
    for (int i = 0; i < 10'000; ++i) parts.append(empty_part_with_more_to_come, 2);
    for (;;) {
        const int fd = connect_as_dealer(target);
        while (send(fd, parts.data(), parts.size(), MSG_NOSIGNAL) > 0) {
        }
        close(fd);
    }
}

class ConnectionLimiterInRealTime : public ::testing::Test {
protected:
    void SetUp() override {
        if (!tests::memory_can_be_measured) GTEST_SKIP() << "memory cannot be measured under a sanitizer";
    }

    // Until `times` connections have been shut; then without the flooder until the memory is free again.
    void endure(const std::function<void()>& flood, std::uint64_t times) {
        auto flooder = std::make_unique<tests::Flooder>(flood);
        before = resident_mb();
        zmq::context_t context;
        const auto transport = tests::patient_transport(context, config, config.nodes.front());
        EXPECT_TRUE(eventually([&] { return turn(*transport) >= times; }));
        flooder.reset();
        EXPECT_LT(most - before, allowed_mb);
        if (tests::is_benchmark()) {
            EXPECT_LT(longest_turn, allowed_turn);
        }
        EXPECT_TRUE(eventually([&] {
            (void)turn(*transport);
            malloc_trim(0);
            return resident_mb() < before + 16;
        }));
        const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(longest_turn).count();
        std::cout << "resident: " << before << " MB before, at most " << most << ", " << resident_mb()
                  << " after; longest turn " << ms << " ms\n";
    }

    std::uint64_t turn(Transport& transport) {
        const auto begin = std::chrono::steady_clock::now();
        (void)tests::take(transport);
        transport.publish(heartbeat);
        longest_turn = std::max(longest_turn, std::chrono::steady_clock::now() - begin);
        most = std::max(most, resident_mb());
        return value_of(transport.counters(), "connections_shut");
    }

    Config config = tests::mesh_of(1);
    const Endpoint votes = config.nodes.front().vote;
    const Endpoint heartbeats = config.nodes.front().heartbeat;
    protocol::Heartbeat heartbeat;
    std::size_t before = 0;
    std::size_t most = 0;
    std::chrono::steady_clock::duration longest_turn{};
};

TEST_F(ConnectionLimiterInRealTime, AMillionEmptyParts) {
    endure(
        [&] {
            tests::flood(zmq::socket_type::dealer, votes.str(),
                         [](auto& socket) { tests::send_a_million_parts(socket, 0); });
        },
        1);
}

TEST_F(ConnectionLimiterInRealTime, AMillionPartsOfAKilobyte) {
    endure(
        [&] {
            tests::flood(zmq::socket_type::dealer, votes.str(),
                         [](auto& socket) { tests::send_a_million_parts(socket, 1024); });
        },
        1);
}

TEST_F(ConnectionLimiterInRealTime, PartsWithoutEndAgainAndAgain) {
    endure([&] { send_parts_without_end(votes); }, 10);
}

TEST_F(ConnectionLimiterInRealTime, AMillionShortTopics) {
    endure(
        [&] {
            tests::flood(zmq::socket_type::xsub, heartbeats.str(),
                         [](auto& socket) { tests::subscribe_a_million_times(socket, "", 10); });
        },
        1);
}

TEST_F(ConnectionLimiterInRealTime, AMillionLongTopicsAgainAndAgain) {
    endure(
        [&] {
            tests::flood(zmq::socket_type::xsub, heartbeats.str(),
                         [](auto& socket) { tests::subscribe_a_million_times(socket, "", 200); });
        },
        3);
}

class AGuardedListenerInRealTime : public ::testing::Test {
protected:
    AGuardedListenerInRealTime() {
        limit_descriptors();
        limiter.guard(listener, {{1 << 20}, 3}, "a test");
        listener.bind(endpoint.str());
    }

    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    zmq::context_t context;
    Refusals refusals;
    zmq::socket_t listener{context, zmq::socket_type::router};
    ConnectionLimiter limiter{context, refusals};
};

// Not all descriptors: UBSan opens a pipe for a moment, also in a thread that has just started.
std::set<std::string> open_sockets() {
    std::set<std::string> sockets;
    for (const auto& descriptor : std::filesystem::directory_iterator{"/proc/self/fd"}) {
        std::error_code is_closed;
        const std::string target = std::filesystem::read_symlink(descriptor, is_closed);
        if (target.starts_with("socket:")) sockets.insert(target);
    }
    return sockets;
}

// libzmq names a connection that is gone by its descriptor, in what it has still to tell of it.
TEST_F(AGuardedListenerInRealTime, HoldsAgainstNobodyWhatWasSaidByWhoIsGone) {
    limiter.start();
    const std::set<std::string> before = open_sockets();
    RawPeer bad = RawPeer::at_port(endpoint.port);
    ASSERT_TRUE(bad.shake_hands("DEALER"));
    bad.say(std::string{"\0\3bad", 5});
    ASSERT_TRUE(eventually([&] { return (listener.get(zmq::sockopt::events) & ZMQ_POLLIN) != 0; }));
    bad.hang_up();
    ASSERT_TRUE(eventually([&] { return std::ranges::includes(before, open_sockets()); }));
    RawPeer next = RawPeer::at_port(endpoint.port);
    ASSERT_TRUE(next.shake_hands("DEALER"));
    zmq::message_t part;
    (void)listener.recv(part);
    (void)listener.recv(part);
    ASSERT_EQ(part.to_string_view(), "bad");
    limiter.shut(part);
    next.say(std::string{"\0\4good", 6});
    EXPECT_TRUE(eventually([&] { return listener.recv(part, zmq::recv_flags::dontwait).has_value(); }));
    EXPECT_EQ(refusals.of("connections_shut"), 0U);
}

TEST_F(AGuardedListenerInRealTime, HasAllItsPlacesAgainAfterItHasMoved) {
    std::vector<RawPeer> peers;
    const auto is_served_at = [&](const Endpoint& place) {
        RawPeer& peer = peers.emplace_back(RawPeer::at_port(place.port));
        if (!peer.shake_hands("DEALER")) return false;
        peer.say(std::string{"\0\4good", 6});
        zmq::message_t part;
        if (!eventually([&] { return listener.recv(part, zmq::recv_flags::dontwait).has_value(); })) return false;
        (void)listener.recv(part);
        return limiter.admits(part, {});
    };
    const std::set<std::string> before = open_sockets();
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(is_served_at(endpoint));
    limiter.start();  // This call takes note of the three. A thread might do so only after they are closed.
    listener.unbind(endpoint.str());
    ASSERT_TRUE(eventually([&] {
        (void)listener.get(zmq::sockopt::events);  // Lets libzmq go on with closing.
        return open_sockets().size() < before.size() + peers.size();
    }));
    const Endpoint moved{"127.0.0.1", tests::free_port()};
    listener.bind(moved.str());
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(is_served_at(moved));
    EXPECT_EQ(refusals.of("connections_shut"), 0U);
}

TEST_F(AGuardedListenerInRealTime, MakesRoomForNewOnesByThoseOfWhomNothingWasHeard) {
    limiter.start();
    const auto hears = [&](zmq::socket_t& from) {
        (void)from.send(zmq::str_buffer("hello"), zmq::send_flags::dontwait);
        zmq::message_t part;
        const bool heard = eventually([&] { return listener.recv(part, zmq::recv_flags::dontwait).has_value(); });
        if (heard) (void)listener.recv(part);
        if (heard) limiter.credit(part, part.size());
        return heard;
    };
    zmq::socket_t known{context, zmq::socket_type::dealer};
    known.connect(endpoint.str());
    ASSERT_TRUE(hears(known));
    RawPeer oldest = RawPeer::at_port(endpoint.port);
    RawPeer silent = RawPeer::at_port(endpoint.port);
    zmq::socket_t newest{context, zmq::socket_type::dealer};
    newest.connect(endpoint.str());
    EXPECT_TRUE(hears(newest));
    EXPECT_TRUE(oldest.is_hung_up_on());
    EXPECT_FALSE(silent.is_hung_up_on_within(std::chrono::milliseconds{0}));
    EXPECT_TRUE(hears(known));
}

// A publisher whose subscribers wait for each other, and a loop that reads what they want.
class SubscribersThatWaitInRealTime : public ::testing::Test {
protected:
    void SetUp() override {
        limit_descriptors();
        set_crowded(false);
        limiter.guard(listener, {{.unaccounted = 8192, .at_once = 4096}, 50}, "a test");
        listener.set(zmq::sockopt::rcvtimeo, 1);
        listener.bind(endpoint.str());
        limiter.start();
        loop = std::jthread{[this](const std::stop_token& stop) {
            zmq::message_t frame;
            while (!stop.stop_requested()) {
                if (listener.recv(frame)) {
                    const std::lock_guard lock{mutex};
                    wanted.insert(frame.to_string());
                    if (frame.to_string_view() == "\1bad") limiter.shut(frame);
                }
                reads_are_processed();
            }
        }};
    }
    void TearDown() override {
        loop = {};
        set_crowded(false);
    }

    [[nodiscard]] bool is_wanted(const std::string& topic) {
        return eventually([&] {
            const std::lock_guard lock{mutex};
            return wanted.contains('\1' + topic);
        });
    }

    [[nodiscard]] RawPeer subscriber() const {
        RawPeer peer = RawPeer::at_port(endpoint.port);
        EXPECT_TRUE(peer.shake_hands("SUB"));
        return peer;
    }

    void expect_to_hear(const std::string& topic) {
        zmq::socket_t newest{context, zmq::socket_type::sub};
        newest.connect(endpoint.str());
        newest.set(zmq::sockopt::subscribe, topic);
        EXPECT_TRUE(is_wanted(topic));
    }

    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    zmq::context_t context;
    Refusals refusals;
    zmq::socket_t listener{context, zmq::socket_type::xpub};
    ConnectionLimiter limiter{context, refusals};
    std::mutex mutex;
    std::set<std::string> wanted;
    std::jthread loop;
};

// It has no address any more by which it is known to be itself, and its bytes are still there to be read.
TEST_F(SubscribersThatWaitInRealTime, DoNotWaitForOneThatIsShutAndWasReset) {
    std::string topics;
    for (int i = 0; i < 4000; ++i) topics += std::string{"\0\4\1bad", 6};
    for (int i = 0; i < 20; ++i) {
        RawPeer peer = subscriber();
        peer.say(topics);
        peer.hang_up();
    }
    expect_to_hear("after all that");
}

TEST_F(SubscribersThatWaitInRealTime, DoNotWaitForOneThatIsFullAndSilent) {
    RawPeer silent = subscriber();
    std::string topics;
    for (int i = 0; i < 200; ++i) topics += std::string{"\0\2\1x", 4};
    silent.say(topics);
    EXPECT_TRUE(is_wanted("x"));
    set_crowded(true);
    EXPECT_TRUE(silent.is_hung_up_on());
    EXPECT_TRUE(eventually([&] { return refusals.of("connections_shut") == 1; }));
    expect_to_hear("after that");
}

// libzmq hands a message over in one thread and tells of its connection in another one.
class ALimiterThatLearnsLateInRealTime : public ::testing::Test {
protected:
    void SetUp() override {
        limiter.guard(listener, {{1 << 20}, 3}, "a test");
        listener.bind(endpoint.str());
        stranger.set(zmq::sockopt::reconnect_ivl, -1);  // Or it takes the descriptor.
        stranger.connect(endpoint.str());
        (void)stranger.send(zmq::str_buffer("hello"), zmq::send_flags::none);
        ASSERT_TRUE(eventually([&] { return listener.recv(message, zmq::recv_flags::dontwait).has_value(); }));
    }

    // Then the limiter knows who made the connection.
    void await_being_asked() {
        const int before = asked;
        EXPECT_TRUE(eventually([&] {
            limiter.shut_revoked();
            return asked > before + 1;  // Once may be for what came early.
        }));
    }

    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    const Proof proof{.sender = {2}, .key = "a key"};
    std::atomic<bool> is_good = true;
    std::atomic<int> asked = 0;
    zmq::context_t context;
    Refusals refusals;
    zmq::socket_t listener{context, zmq::socket_type::router};
    zmq::socket_t stranger{context, zmq::socket_type::dealer};
    zmq::message_t message;
    ConnectionLimiter limiter{context, refusals, Strangers::hosts, [this](const Proof& shown) {
                                  ++asked;
                                  return is_good && shown.key == proof.key;
                              }};
};

TEST_F(ALimiterThatLearnsLateInRealTime, ShutsWhomItWasToShut) {
    limiter.shut(message);
    EXPECT_EQ(refusals.of("connections_shut"), 0U);
    limiter.start();
    EXPECT_TRUE(eventually([&] { return refusals.of("connections_shut") == 1; }));
}

TEST_F(ALimiterThatLearnsLateInRealTime, KnowsTheKeyOfWhoIsRevokedAfterwards) {
    EXPECT_TRUE(limiter.admits(message, proof));
    limiter.start();
    await_being_asked();
    is_good = false;
    limiter.shut_revoked();
    EXPECT_EQ(refusals.of("connections_shut"), 1U);
}

TEST_F(ALimiterThatLearnsLateInRealTime, ShutsWhoWasRevokedInTheMeantime) {
    EXPECT_TRUE(limiter.admits(message, proof));
    is_good = false;
    limiter.shut_revoked();
    limiter.start();
    EXPECT_TRUE(eventually([&] { return refusals.of("connections_shut") == 1; }));
}

TEST_F(ALimiterThatLearnsLateInRealTime, ShutsWhoseKeyIsNotGoodWhenAMessageTellsOfIt) {
    is_good = false;
    EXPECT_FALSE(limiter.admits(message, proof));
    limiter.start();
    EXPECT_TRUE(eventually([&] { return refusals.of("connections_shut") == 1; }));
}

// It is bound anew when a node has a new key, and all its connections end.
TEST_F(ALimiterThatLearnsLateInRealTime, LeavesAListenerAloneThatHasTheDescriptorOfAnEndedConnection) {
    limiter.start();
    EXPECT_TRUE(limiter.admits(message, proof));
    await_being_asked();
    const int fd = zmq_msg_get(message.handle(), ZMQ_SRCFD);
    listener.unbind(endpoint.str());
    ASSERT_TRUE(eventually([&] {
        (void)listener.recv(message, zmq::recv_flags::dontwait);
        return fcntl(fd, F_GETFD) < 0;
    }));
    const Descriptor any{socket(AF_INET, SOCK_STREAM, 0)};
    const Descriptor again{any.get() == fd ? dup(fd) : fcntl(any.get(), F_DUPFD, fd)};
    ASSERT_TRUE(any.get() == fd || again.get() == fd);
    const int one = 1;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(endpoint.port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ASSERT_EQ(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one)), 0);
    ASSERT_EQ(bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof(address)), 0);
    ASSERT_EQ(listen(fd, 1), 0);
    is_good = false;
    limiter.shut_revoked();
    int listens = 0;
    socklen_t size = sizeof(listens);
    EXPECT_EQ(getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size), 0);
    EXPECT_EQ(listens, 1);
}

}  // namespace
}  // namespace bellwether::node
