#include "node/mesh/tcp_port.hpp"

#include <gtest/gtest.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <atomic>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include "node/guard/monitor.hpp"
#include "node/os/descriptor.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/surroundings.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;

std::string complaint_about(const Endpoint& endpoint) {
    try {
        const TcpPort port{endpoint, "votes"};
    } catch (const std::runtime_error& error) {
        return error.what();
    }
    return "";
}

class ATcpPort : public ::testing::Test {
protected:
    // Whether what the client says is heard, as often as it has to be said.
    bool is_heard() {
        return eventually([&] {
            (void)client.send(zmq::str_buffer("word"), zmq::send_flags::dontwait);
            return server_hears();
        });
    }

    // One turn of the server: a connection ends only when the socket that had it was asked for messages since.
    bool server_hears() {
        zmq::message_t heard;
        return server.recv(heard, zmq::recv_flags::dontwait).has_value();
    }

    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    TcpPort port{endpoint, "votes"};
    zmq::context_t context;
    zmq::socket_t server{context, zmq::socket_type::dealer};
    zmq::socket_t client{context, zmq::socket_type::dealer};
};

TEST_F(ATcpPort, WhoConnectsBeforeItIsServedWaits) {
    client.connect(endpoint.str());
    port.serve(server);
    EXPECT_TRUE(is_heard());
}

TEST_F(ATcpPort, IsServedAnewForWhoWasConnectedAndForOthers) {
    port.serve(server);
    client.connect(endpoint.str());
    ASSERT_TRUE(is_heard());
    Monitor monitor{context, client, ZMQ_EVENT_DISCONNECTED};
    port.serve_anew(server);
    EXPECT_TRUE(eventually([&] { return !server_hears() && monitor.next().has_value(); }));
    EXPECT_TRUE(is_heard());
}

TEST_F(ATcpPort, IsServedAnewWithTheOptionsThatWereSetSince) {
    port.serve(server);
    server.set(zmq::sockopt::plain_server, true);
    port.serve_anew(server);
    Monitor monitor{context, client, handshake_failures};
    client.connect(endpoint.str());
    EXPECT_TRUE(eventually([&] { return monitor.next().has_value(); }));
}

TEST_F(ATcpPort, LeavesTheOtherOneOfItsSocketAlone) {
    TcpPort other{{"127.0.0.1", tests::free_port()}, "votes"};
    port.serve(server);
    other.serve(server);
    client.connect(other.endpoint().str());
    ASSERT_TRUE(is_heard());
    Monitor monitor{context, client, ZMQ_EVENT_DISCONNECTED};
    port.serve_anew(server);
    port.leave(server);
    EXPECT_TRUE(is_heard());
    EXPECT_FALSE(monitor.next().has_value());
    other.serve_anew(server);
    EXPECT_TRUE(eventually([&] { return !server_hears() && monitor.next().has_value(); }));
    EXPECT_TRUE(is_heard());
}

TEST_F(ATcpPort, NobodyGetsItWhileItIsServedAnew) {
    port.serve(server);
    std::atomic<bool> done = false;
    std::atomic<int> tries = 0;
    std::atomic<int> taken = 0;
    std::thread squatter{[&] {
        while (!done) {
            taken += complaint_about(endpoint).empty() ? 1 : 0;
            ++tries;
        }
    }};
    for (int i = 0; i < 200 || tries < 200; ++i) port.serve_anew(server);
    done = true;
    squatter.join();
    EXPECT_EQ(taken, 0);
    client.connect(endpoint.str());
    EXPECT_TRUE(is_heard());
}

TEST(ATcpPortThatCannotBe, IsToldByItsAddress) {
    const std::string text = complaint_about({"192.0.2.1", 7101});
    EXPECT_TRUE(text.starts_with("cannot listen on tcp://192.0.2.1:7101 for votes: ")) << text;
    EXPECT_NE(text.find("is not an address of this host"), std::string::npos) << text;
}

TEST(ATcpPortThatIsTaken, IsWaitedForAWhile) {
    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    std::optional<TcpPort> other{std::in_place, endpoint, "a test"};
    await_port(endpoint, "votes", std::chrono::milliseconds{1});
    EXPECT_NE(complaint_about(endpoint), "");
    std::thread end{[&] { other.reset(); }};
    await_port(endpoint, "votes", tests::patience);
    EXPECT_EQ(complaint_about(endpoint), "");
    end.join();
}

// No larger packet than every path takes.
TEST(ATcpPortForALongWay, AsksForSmallSegments) {
    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    const TcpPort port{endpoint, "votes"};
    const Descriptor client{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(endpoint.port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ASSERT_EQ(::connect(client.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    int size = 0;
    socklen_t length = sizeof size;
    ASSERT_EQ(::getsockopt(client.get(), IPPROTO_TCP, TCP_MAXSEG, &size, &length), 0);
    EXPECT_LE(size, 1220);
}

TEST(ATcpPortThatCannotBe, IsToldToBeTaken) {
    if (!tests::has_ipv6()) GTEST_SKIP() << "this host lacks the address ::1";
    const Endpoint endpoint{"::1", tests::free_port()};
    const TcpPort first{endpoint, "heartbeats"};
    const std::string text = complaint_about(endpoint);
    EXPECT_NE(text.find(endpoint.str() + " for votes: the port is taken"), std::string::npos) << text;
}

TEST(ThePortsOfASocket, AreTheFirstAndTheOneThatTheFileNamesLast) {
    const Endpoint first{"127.0.0.1", tests::free_port()};
    const Endpoint second{"127.0.0.1", tests::free_port()};
    zmq::context_t context;
    zmq::socket_t server{context, zmq::socket_type::pull};
    TcpPorts ports{server, "votes"};
    ports.open(first);
    ports.serve();
    ports.listen_also(second);
    for (const Endpoint& endpoint : {first, second}) {
        zmq::socket_t client{context, zmq::socket_type::push};
        client.connect(endpoint.str());
        (void)client.send(zmq::str_buffer("word"), zmq::send_flags::none);
        zmq::message_t heard;
        EXPECT_TRUE(eventually([&] { return server.recv(heard, zmq::recv_flags::dontwait).has_value(); }));
    }
    ports.listen_also(first);
    // ZeroMQ closes its copy of the descriptor in a thread of its own.
    EXPECT_TRUE(eventually([&] { return complaint_about(second).empty(); }));
    EXPECT_NE(complaint_about(first), "");
}

}  // namespace
}  // namespace bellwether::node
