#include "node/os/poller.hpp"

#include <gtest/gtest.h>

#include <zmq.hpp>

#include "node/os/descriptor.hpp"
#include "tests/support/mesh_sockets.hpp"

#include <sys/eventfd.h>

namespace bellwether::node {
namespace {

using tests::eventually;

class APoller : public ::testing::Test {
protected:
    APoller() {
        near.bind("inproc://poller");
        far.connect("inproc://poller");
        poller.watch(readiness);
        poller.watch(event.get());
    }

    bool reads() {
        zmq::message_t message;
        if (near.recv(message, zmq::recv_flags::dontwait)) return true;
        readiness.drained();
        return false;
    }

    zmq::context_t context;
    zmq::socket_t near{context, zmq::socket_type::pair};
    zmq::socket_t far{context, zmq::socket_type::pair};
    SocketReadiness readiness{near};
    const Descriptor event{::eventfd(0, EFD_CLOEXEC)};
    Poller poller;
};

TEST_F(APoller, MarksTheSocketsThatHaveSomething) {
    EXPECT_FALSE(reads());
    poller.wait(/*at_once=*/true);
    EXPECT_FALSE(readiness.may_be_readable());
    far.send(zmq::str_buffer("a"), zmq::send_flags::none);
    for (bool heard = false; !heard; heard = reads()) {
        poller.wait(/*at_once=*/false);
        EXPECT_TRUE(readiness.may_be_readable());
    }
}

TEST_F(APoller, WakesUpForADescriptor) {
    EXPECT_FALSE(reads());
    poller.wait(/*at_once=*/true);
    EXPECT_EQ(::eventfd_write(event.get(), 1), 0);
    poller.wait(/*at_once=*/false);
    EXPECT_FALSE(readiness.may_be_readable());
}

TEST_F(APoller, DoesNotWakeUpForASocketThatIsForgotten) {
    EXPECT_FALSE(reads());
    poller.forget(readiness);
    far.send(zmq::str_buffer("a"), zmq::send_flags::none);
    EXPECT_EQ(::eventfd_write(event.get(), 1), 0);
    poller.wait(/*at_once=*/false);
    EXPECT_FALSE(readiness.may_be_readable());
}

// A send looks through the mailbox of the socket, and what it finds there rings no more.
TEST_F(APoller, DoesNotSleepOnWhatASocketHasAndItsDescriptorDoesNotTellOf) {
    EXPECT_FALSE(reads());
    far.send(zmq::str_buffer("a"), zmq::send_flags::none);
    ASSERT_TRUE(eventually([&] { return (near.get(zmq::sockopt::events) & ZMQ_POLLIN) != 0; }));
    readiness.touch();  // As after that send.
    poller.wait(/*at_once=*/false);
    EXPECT_TRUE(readiness.may_be_readable());
    EXPECT_TRUE(reads());
}

}  // namespace
}  // namespace bellwether::node
