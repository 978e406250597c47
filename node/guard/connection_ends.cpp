#include "node/guard/connection_ends.hpp"

#include <sys/socket.h>
#include <sys/stat.h>

namespace bellwether::node {

int source_of(const zmq::message_t& message) { return zmq_msg_get(message.handle(), ZMQ_SRCFD); }

std::string address_of_sender(const zmq::message_t& payload) {
    const char* address = zmq_msg_gets(payload.handle(), "Peer-Address");
    return address == nullptr ? "an unknown address" : address;
}

ino_t inode_of(int fd) {
    struct stat about{};
    return ::fstat(fd, &about) == 0 ? about.st_ino : 0;
}

// Addresses alone would not do: all connections to a local socket have the same.
std::string ends_of(int fd) {
    sockaddr_storage remote{};
    socklen_t size = sizeof(remote);
    if (::getpeername(fd, reinterpret_cast<sockaddr*>(&remote), &size) != 0) return {};
    return std::to_string(inode_of(fd)).append(reinterpret_cast<const char*>(&remote), size);
}

}  // namespace bellwether::node
