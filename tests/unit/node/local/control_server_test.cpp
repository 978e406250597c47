#include "node/local/control_server.hpp"

#include <ctime>

#include <poll.h>

#include "tests/support/local_api.hpp"
#include "tests/support/patience.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;

class AControlServer : public LocalApiInRealTime {
protected:
    void ask(std::uint64_t id, const std::string& type) {
        zmq::socket_t& socket = clients.emplace_back(context, zmq::socket_type::dealer);
        socket.set(zmq::sockopt::linger, 0);
        socket.connect(ipc(protocol::control_socket));
        socket.send(
            zmq::buffer(protocol::encode_request({.id = id, .type = type, .election = {}, .target = "", .hold = {}})));
    }
    [[nodiscard]] bool is_answered(std::size_t client) {
        zmq::message_t frame;
        return eventually([&] { return clients.at(client).recv(frame, zmq::recv_flags::dontwait).has_value(); });
    }

    std::vector<zmq::socket_t> clients;
};

// While the loop has not answered, it is not asked again, however many clients ask.
TEST_F(AControlServer, AsksTheLoopForTheStatusOnceForAllThatWait) {
    start();
    ask(1, "status");
    ASSERT_TRUE(told<StatusAsked>());
    for (std::uint64_t id = 2; id <= 20; ++id) {
        ask(id, "status");
        // Only one connection keeps the order, so this shows that the server has the request before it.
        clients.back().send(zmq::buffer(protocol::encode_request({.id = 21, .type = "reload"})));
        ASSERT_TRUE(told<Asking>()) << "the first thing that the loop hears after that";
    }
    api->reply({Interface::control}, protocol::Status{}, {});
    EXPECT_TRUE(is_answered(0));
    ASSERT_TRUE(told<StatusAsked>());
    api->reply({Interface::control}, protocol::Status{}, {});
    for (std::size_t client = 1; client < clients.size(); ++client) ASSERT_TRUE(is_answered(client)) << client;
}

TEST_F(AControlServer, TakesACommandToTheLoopAndItsAnswerToTheClient) {
    start();
    ask(5, "drain");
    const auto event = told<protocol::Event>();
    ASSERT_TRUE(event);
    const auto& command = std::get<protocol::Command>(*event);
    EXPECT_EQ(command.kind, protocol::CommandKind::drain);
    api->perform(protocol::Answer{.id = command.id, .done = true});
    api->end_turn();
    EXPECT_TRUE(is_answered(0));
}

// What the loop has no time for stays in the sockets, and must not keep a processor busy there.
TEST_F(AControlServer, SleepsWhileTheLoopHasEnoughToDo) {
    start();
    ask(1, "drain");
    for (int i = 0; i < 64; ++i)
        clients.front().send(zmq::buffer(protocol::encode_request({.id = 2, .type = "drain"})));
    pollfd news{.fd = api->event_fd(), .events = POLLIN, .revents = 0};
    ASSERT_EQ(::poll(&news, 1, tests::patience_ms), 1);
    EXPECT_TRUE(eventually([] {
        const std::clock_t before = std::clock();
        (void)::poll(nullptr, 0, 200);
        return std::clock() - before < CLOCKS_PER_SEC / 25;
    })) << "it works for more than a fifth of the time";
}

}  // namespace
}  // namespace bellwether::node
