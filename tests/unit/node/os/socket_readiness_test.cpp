#include "node/os/socket_readiness.hpp"

#include <gtest/gtest.h>

#include "tests/support/mesh_sockets.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;

class ReadinessOfSockets : public ::testing::Test {
protected:
    ReadinessOfSockets() {
        near.bind("inproc://pair");
        far.connect("inproc://pair");
    }

    // Until nothing is left, as after each wake-up.
    int read_all() {
        int count = 0;
        zmq::message_t message;
        while (readiness.may_be_readable()) {
            if (near.recv(message, zmq::recv_flags::dontwait)) {
                ++count;
            } else {
                readiness.drained();
            }
        }
        return count;
    }

    zmq::context_t context;
    zmq::socket_t near{context, zmq::socket_type::pair};
    zmq::socket_t far{context, zmq::socket_type::pair};
    SocketReadiness readiness{near};
};

TEST_F(ReadinessOfSockets, RingUntilTheSocketHasBeenLookedThrough) {
    EXPECT_TRUE(readiness.may_be_readable());
    EXPECT_EQ(read_all(), 0);
    EXPECT_FALSE(readiness.may_be_readable());
}

TEST_F(ReadinessOfSockets, RingForWhatComesAfterTheLastLook) {
    (void)read_all();
    for (int round = 0; round < 100; ++round) {
        far.send(zmq::str_buffer("a"), zmq::send_flags::none);
        far.send(zmq::str_buffer("b"), zmq::send_flags::none);
        int count = 0;
        EXPECT_TRUE(eventually([&] { return (count += read_all()) == 2; }));
    }
}

// A send looks through the mailbox of the socket, and what it finds there rings no more.
TEST_F(ReadinessOfSockets, RingAfterASendThatMayHaveSwallowedTheRing) {
    (void)read_all();
    far.send(zmq::str_buffer("a"), zmq::send_flags::none);
    near.send(zmq::str_buffer("b"), zmq::send_flags::none);
    readiness.touch();
    EXPECT_EQ(read_all(), 1);
}

TEST_F(ReadinessOfSockets, SayBeforeAWaitWhatTheDescriptorDoesNotTellOf) {
    (void)read_all();
    EXPECT_FALSE(readiness.has_more());
    far.send(zmq::str_buffer("a"), zmq::send_flags::none);
    near.send(zmq::str_buffer("b"), zmq::send_flags::none);
    EXPECT_FALSE(readiness.has_more()) << "nobody has said that something was sent";
    readiness.touch();
    EXPECT_TRUE(readiness.has_more());
    EXPECT_EQ(read_all(), 1);
    readiness.touch();
    EXPECT_FALSE(readiness.has_more());
}

}  // namespace
}  // namespace bellwether::node
