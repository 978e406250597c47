#include "tools/run/notify_socket.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <system_error>

#include "node/os/unix_address.hpp"
#include "tools/run/children.hpp"

namespace bellwether::run {

NotifySocket::NotifySocket() {
    std::uint64_t random = 0;
    if (::getentropy(&random, sizeof random) != 0) {
        throw std::system_error{errno, std::generic_category(), "no random number"};
    }
    path_ = "/tmp/bellwether-notify-" + std::to_string(random);
}

NotifySocket::~NotifySocket() { ::unlink(path_.c_str()); }

// Some libraries, such as that of Sidekiq, reach no abstract socket. So that is only for a /tmp without room.
std::string NotifySocket::open() {
    ::unlink(path_.c_str());
    socket_ = node::Descriptor{::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    const int yes = 1;
    if (::setsockopt(fd(), SOL_SOCKET, SO_PASSCRED, &yes, sizeof yes) == 0) {
        for (const std::string& name : {path_, '@' + path_}) {
            const node::UnixAddress address{name};
            const mode_t before = ::umask(0111);  // The command may change its user.
            const int result = ::bind(fd(), address.get(), address.size());
            ::umask(before);
            if (result == 0) return name;
        }
    }
    throw std::system_error{errno, std::generic_category(), "no socket for the signs of life of the command"};
}

// There is room for the sender, and for no descriptor. So the kernel closes the one that comes with BARRIER=1, which
// tells the sender that its earlier messages were read.
std::optional<std::string> NotifySocket::next() const {
    std::array<char, 4096> text{};
    iovec part{.iov_base = text.data(), .iov_len = text.size()};
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(ucred))> control{};
    msghdr message{.msg_iov = &part, .msg_iovlen = 1, .msg_control = control.data(), .msg_controllen = control.size()};
    const ssize_t size = ::recvmsg(fd(), &message, MSG_CMSG_CLOEXEC);
    if (size < 0) return std::nullopt;
    const cmsghdr* header = CMSG_FIRSTHDR(&message);
    if (header == nullptr || header->cmsg_type != SCM_CREDENTIALS) return "";
    ucred sender{};
    std::memcpy(&sender, CMSG_DATA(header), sizeof sender);
    const bool is_trusted = sender.uid == ::getuid() || sender.uid == 0 || is_own_descendant(sender.pid);
    return std::string{text.data(), is_trusted ? static_cast<std::size_t>(size) : 0};
}

}  // namespace bellwether::run
