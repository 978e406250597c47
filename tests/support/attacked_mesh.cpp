#include "tests/support/attacked_mesh.hpp"

#include "client/clock.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/support/mesh_sockets.hpp"

namespace bellwether::tests {

using namespace std::chrono_literals;

AttackedMesh::AttackedMesh() {
    mesh.start_all();
    steady_.emplace(mesh);
}

void AttackedMesh::TearDown() {
    mesh.await_links("alpha", linked_);
    steady_->expect_kept({"bravo", "charlie"});
}

zmq::socket_t AttackedMesh::plain_dealer() {
    zmq::socket_t socket{context, zmq::socket_type::dealer};
    socket.set(zmq::sockopt::linger, 0);
    socket.connect(mesh.vote_endpoint("alpha"));
    return socket;
}

zmq::socket_t AttackedMesh::dealer_at(const std::string& endpoint, const Keys& own) {
    zmq::socket_t socket{context, zmq::socket_type::dealer};
    socket.set(zmq::sockopt::linger, 0);
    socket.set(zmq::sockopt::sndhwm, 0);
    speak_as(socket, own, mesh.keys("alpha").public_key);
    socket.connect(endpoint);
    return socket;
}

void AttackedMesh::send(zmq::socket_t& socket, std::string_view frame) {
    (void)socket.send(zmq::buffer(frame), zmq::send_flags::dontwait);
}

bool AttackedMesh::hears(zmq::socket_t& socket, std::chrono::milliseconds span) {
    zmq::pollitem_t item{socket.handle(), 0, ZMQ_POLLIN, 0};
    return zmq::poll(&item, 1, span) > 0;
}

std::string frame_in_cluster(const protocol::Message& message, std::string_view cluster_name) {
    std::vector<std::byte> frame;
    protocol::Codec{cluster_name}.encode(message, frame);
    return {reinterpret_cast<const char*>(frame.data()), frame.size()};
}

protocol::VoteRequest grab(std::uint16_t sender) {
    return {.sender = {sender},
            .incarnation = {1},
            .sent = {protocol::ns_of(client::now())},
            .request = 1,
            .election = {},
            .term = {1'000'000},
            .priority = {1000},
            .probe = false};
}

}  // namespace bellwether::tests
