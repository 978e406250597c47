// Messages on a Unix socket that carry a descriptor.
#pragma once

#include <sys/socket.h>

#include <array>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "node/os/descriptor.hpp"
#include "node/os/unix_address.hpp"

namespace bellwether::node {

// To the peer of a connected socket, unless there is an address. Returns whether the message was sent.
inline bool send_with_descriptor(int socket, std::string_view text, int fd, const UnixAddress* to = nullptr) {
    iovec part{.iov_base = const_cast<char*>(text.data()), .iov_len = text.size()};
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof fd)> control{};
    const msghdr message{.msg_name = to != nullptr ? const_cast<sockaddr*>(to->get()) : nullptr,
                         .msg_namelen = to != nullptr ? to->size() : 0,
                         .msg_iov = &part,
                         .msg_iovlen = 1,
                         .msg_control = control.data(),
                         .msg_controllen = control.size()};
    cmsghdr* header = CMSG_FIRSTHDR(&message);
    header->cmsg_len = CMSG_LEN(sizeof fd);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    std::memcpy(CMSG_DATA(header), &fd, sizeof fd);
    return ::sendmsg(socket, &message, MSG_NOSIGNAL) >= 0;
}

// At most 128 bytes, and one descriptor if any came with them. The kernel closes further ones.
inline std::pair<std::string, Descriptor> receive_with_descriptor(int socket) {
    std::array<char, 128> text{};
    iovec part{.iov_base = text.data(), .iov_len = text.size()};
    int fd = -1;
    alignas(cmsghdr) std::array<char, CMSG_LEN(sizeof fd)> control{};
    msghdr message{.msg_iov = &part, .msg_iovlen = 1, .msg_control = control.data(), .msg_controllen = control.size()};
    const ssize_t size = ::recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
    if (size < 0) return {};
    const cmsghdr* header = CMSG_FIRSTHDR(&message);
    if (header != nullptr && header->cmsg_type == SCM_RIGHTS) std::memcpy(&fd, CMSG_DATA(header), sizeof fd);
    return {std::string{text.data(), static_cast<std::size_t>(size)}, Descriptor{fd}};
}

}  // namespace bellwether::node
