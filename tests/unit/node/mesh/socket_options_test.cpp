#include "node/mesh/socket_options.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

LinkWaits waits_for(protocol::Duration lease) {
    protocol::Params params;
    params.lease = lease;
    return link_waits(params);
}

TEST(LinkWaits, FollowTheLeaseWithinBounds) {
    EXPECT_EQ(waits_for(10ms).ping, 1s);
    EXPECT_EQ(waits_for(10ms).pong, 500ms);
    EXPECT_EQ(waits_for(10ms).connect, 200ms);
    EXPECT_EQ(waits_for(300ms).ping, 1s);
    EXPECT_EQ(waits_for(300ms).pong, 600ms);
    EXPECT_EQ(waits_for(60s).ping, 30s);
    EXPECT_EQ(waits_for(1s).handshake, 2s);
    EXPECT_EQ(waits_for(18s).handshake, 6s);
    EXPECT_EQ(waits_for(60s).pong, 120s);
    EXPECT_EQ(waits_for(60s).connect, 2s);
    EXPECT_EQ(waits_for(10ms).retransmit, 20ms);
    EXPECT_EQ(waits_for(1s).retransmit, 66ms);
    EXPECT_EQ(waits_for(60s).retransmit, 200ms);
    EXPECT_EQ(waits_for(300ms).silence, 5s);
    EXPECT_EQ(waits_for(60s).silence, 180s);
}

class SocketOptions : public ::testing::Test {
protected:
    zmq::socket_t make(zmq::socket_type type, void (*set)(zmq::socket_t&, const LinkWaits&)) {
        zmq::socket_t socket{context, type};
        set(socket, waits_for(300ms));
        return socket;
    }

    static void expect_common(const zmq::socket_t& socket, std::int64_t max_bytes) {
        EXPECT_EQ(socket.get(zmq::sockopt::linger), 0);
        EXPECT_EQ(socket.get(zmq::sockopt::maxmsgsize), max_bytes);
        EXPECT_EQ(socket.get(zmq::sockopt::handshake_ivl), 2000);
    }

    static void expect_connecting(const zmq::socket_t& socket) {
        EXPECT_EQ(socket.get(zmq::sockopt::connect_timeout), 300);
        EXPECT_EQ(socket.get(zmq::sockopt::heartbeat_ivl), 1000);
        EXPECT_EQ(socket.get(zmq::sockopt::heartbeat_timeout), 600);
        EXPECT_EQ(socket.get(zmq::sockopt::heartbeat_ttl), 2000);
        EXPECT_EQ(socket.get(zmq::sockopt::reconnect_ivl), 24h / 1ms);
    }

    zmq::context_t context;
};

TEST_F(SocketOptions, OfThePublisher) {
    const auto socket = make(zmq::socket_type::xpub, set_publisher_options);
    expect_common(socket, 1024);
    EXPECT_EQ(socket.get(zmq::sockopt::sndhwm), 64);
}

TEST_F(SocketOptions, OfASubscriber) {
    const auto socket = make(zmq::socket_type::sub, set_subscriber_options);
    expect_common(socket, 256L * 1024);
    expect_connecting(socket);
}

TEST_F(SocketOptions, KeepTheLifeOfAPingWithinSixteenBits) {
    zmq::socket_t socket{context, zmq::socket_type::dealer};
    set_dealer_options(socket, waits_for(protocol::max_lease));
    EXPECT_LE(socket.get(zmq::sockopt::heartbeat_ttl), 0xffff);
    EXPECT_GT(socket.get(zmq::sockopt::heartbeat_ttl), socket.get(zmq::sockopt::heartbeat_ivl));
}

TEST_F(SocketOptions, OfTheRouter) {
    const auto socket = make(zmq::socket_type::router, set_router_options);
    expect_common(socket, 64L * 1024);
    EXPECT_EQ(socket.get(zmq::sockopt::sndhwm), 1024);
    EXPECT_EQ(socket.get(zmq::sockopt::rcvhwm), 0);
}

TEST_F(SocketOptions, OfADealer) {
    const auto socket = make(zmq::socket_type::dealer, set_dealer_options);
    expect_common(socket, 256L * 1024);
    expect_connecting(socket);
    EXPECT_EQ(socket.get(zmq::sockopt::sndhwm), 1024);
    EXPECT_TRUE(socket.get(zmq::sockopt::immediate));
}

}  // namespace
}  // namespace bellwether::node
