#include "client/connection.hpp"

#include <gtest/gtest.h>

#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::client {
namespace {

// A daemon up to 0.10.0 that lacks memory in the middle of a message appends the one for the next client.
TEST(AConnectionInRealTime, TakesNoFrameFromAMessageOfSeveralPartsAndIsLost) {
    const tests::TemporaryDirectory directory;
    zmq::context_t context;
    zmq::socket_t daemon{context, zmq::socket_type::router};
    daemon.set(zmq::sockopt::linger, 0);
    daemon.set(zmq::sockopt::rcvtimeo, tests::patience_ms);
    daemon.bind("ipc://" + (directory.path() / "control.sock").string());
    Connection connection{context, directory.path()};
    connection.send(protocol::encode_request({.type = "status"}));
    zmq::message_t caller;
    ASSERT_TRUE(daemon.recv(caller));
    EXPECT_FALSE(connection.is_lost());

    daemon.send(caller, zmq::send_flags::sndmore);
    daemon.send(zmq::str_buffer("the id of another client"), zmq::send_flags::sndmore);
    daemon.send(zmq::str_buffer("its grant"), zmq::send_flags::none);
    connection.wait(std::chrono::milliseconds{tests::patience_ms});
    ASSERT_TRUE(connection.has_message());
    EXPECT_FALSE(connection.receive());
    EXPECT_FALSE(connection.has_message());
    EXPECT_TRUE(connection.is_lost());
}

}  // namespace
}  // namespace bellwether::client
