// With real sockets on loopback.
#include "node/guard/connection_ends.hpp"

#include <gtest/gtest.h>

#include "tests/support/accepted_connection.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/raw_peer.hpp"

namespace bellwether::node {
namespace {

TEST(ConnectionEnds, DifferForEachConnectionAndEndWithIt) {
    zmq::context_t context;
    zmq::socket_t listener{context, zmq::socket_type::pull};
    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    listener.bind(endpoint.str());
    const auto connect = [&](zmq::socket_t& client) {
        client.connect(endpoint.str());
        client.send(zmq::str_buffer("hello"));
        zmq::message_t message;
        (void)listener.recv(message);
        return source_of(message);
    };
    zmq::socket_t first{context, zmq::socket_type::push};
    zmq::socket_t second{context, zmq::socket_type::push};
    const int fd = connect(first);
    const std::string ends = ends_of(fd);
    EXPECT_NE(ends, "");
    EXPECT_NE(ends_of(connect(second)), ends);

    first.close();
    EXPECT_TRUE(tests::eventually([&] { return ends_of(fd).empty(); }));
}

using TheEndsOfLocalConnections = tests::AnAcceptedConnection;

TEST_F(TheEndsOfLocalConnections, DifferEvenUnderOneDescriptor) {
    const tests::RawPeer first = tests::RawPeer::at_path(path);
    const tests::RawPeer second = tests::RawPeer::at_path(path);
    const Descriptor connection = accepted();
    const std::string ends = ends_of(connection.get());
    ASSERT_EQ(::dup2(accepted().get(), connection.get()), connection.get());
    EXPECT_NE(ends_of(connection.get()), ends);
}

}  // namespace
}  // namespace bellwether::node
