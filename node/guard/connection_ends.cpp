#include "node/guard/connection_ends.hpp"

#include <sys/socket.h>

namespace bellwether::node {
namespace {

using AddressOf = int (*)(int, sockaddr*, socklen_t*);

// Empty if there is no address.
std::string text_of_address(AddressOf address_of, int fd) {
    sockaddr_storage address{};
    socklen_t size = sizeof(address);
    if (address_of(fd, reinterpret_cast<sockaddr*>(&address), &size) != 0) return {};
    return {reinterpret_cast<const char*>(&address), size};
}

}  // namespace

int source_of(const zmq::message_t& message) { return zmq_msg_get(message.handle(), ZMQ_SRCFD); }

std::string address_of_sender(const zmq::message_t& payload) {
    const char* address = zmq_msg_gets(payload.handle(), "Peer-Address");
    return address == nullptr ? "an unknown address" : address;
}

std::string ends_of(int fd) {
    const std::string remote = text_of_address(getpeername, fd);
    return remote.empty() ? remote : text_of_address(getsockname, fd) + remote;
}

}  // namespace bellwether::node
