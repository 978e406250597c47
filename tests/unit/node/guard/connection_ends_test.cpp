// With real sockets on loopback.
#include "node/guard/connection_ends.hpp"

#include <gtest/gtest.h>

#include "tests/support/mesh_sockets.hpp"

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

}  // namespace
}  // namespace bellwether::node
