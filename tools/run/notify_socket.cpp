#include "tools/run/notify_socket.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <system_error>
#include <utility>

#include "node/os/unix_address.hpp"
#include "tools/run/children.hpp"

namespace bellwether::run {

namespace {

constexpr std::string_view notify_file_prefix = "bellwether-notify-";
constexpr std::size_t longest_notify_folder = 64;  // The whole address must fit into 108 bytes.
constexpr int longest_notify_queue = 1024;

// Not /dev/shm or XDG_RUNTIME_DIR, which systemd empties when the user logs out.
std::string notify_folder() {
    const char* listed = std::getenv("RUNTIME_DIRECTORY");
    const std::string of_unit = listed == nullptr ? "" : std::string{listed, std::strcspn(listed, ":")};
    for (const char* folder : {"/run", of_unit.c_str(), "/run/lock"}) {
        const bool fits = *folder == '/' && std::strlen(folder) <= longest_notify_folder;
        if (fits && ::access(folder, W_OK | X_OK) == 0) return folder;
    }
    return "/tmp";
}

}  // namespace

NotifySocket::NotifySocket() {
    std::uint64_t random = 0;
    if (::getentropy(&random, sizeof random) != 0) {
        throw std::system_error{errno, std::generic_category(), "no random number"};
    }
    path_ = notify_folder().append("/").append(notify_file_prefix) + std::to_string(random);
}

NotifySocket::~NotifySocket() { ::unlink(path_.c_str()); }

std::string NotifySocket::twin_of(std::string_view path) {
    const std::string_view name = path.substr(path.rfind('/') + 1);
    return name.starts_with(notify_file_prefix) ? std::string{"@"}.append(name) : "";
}

std::string NotifySocket::open() {
    all_ = node::Descriptor{::epoll_create1(EPOLL_CLOEXEC)};
    twin_ = bound_to(twin_of(path_));
    file_ = bound_to(path_);
    if (file_ || twin_) return file_ ? path_ : twin_of(path_);
    throw std::system_error{errno, std::generic_category(), "no socket for the signs of life of the command"};
}

void NotifySocket::begin_anew() {
    for (int count = 0; count < longest_notify_queue && next(); ++count) {
    }
    (void)mend();
    // The command, which was forked already, has a copy until it is executed.
    if (first_file_) (void)::epoll_ctl(fd(), EPOLL_CTL_DEL, first_file_.get(), nullptr);
    first_file_ = node::Descriptor{};
}

bool NotifySocket::mend() {
    if (!file_ || ::access(path_.c_str(), F_OK) == 0) return false;
    node::Descriptor made = bound_to(path_);
    if (!made) return false;
    if (!first_file_) first_file_ = std::move(file_);
    file_ = std::move(made);
    return true;
}

node::Descriptor NotifySocket::bound_to(const std::string& name) const {
    node::Descriptor socket{::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    const int yes = 1;
    const node::UnixAddress address{name};
    epoll_event wanted{.events = EPOLLIN, .data = {.fd = socket.get()}};
    const mode_t before = ::umask(0111);  // The command may change its user.
    const bool is_bound = ::setsockopt(socket.get(), SOL_SOCKET, SO_PASSCRED, &yes, sizeof yes) == 0 &&
                          ::epoll_ctl(fd(), EPOLL_CTL_ADD, socket.get(), &wanted) == 0 &&
                          ::bind(socket.get(), address.get(), address.size()) == 0;
    ::umask(before);
    return is_bound ? std::move(socket) : node::Descriptor{};
}

// There is room for the sender, and for no descriptor. So the kernel closes the one that comes with BARRIER=1, which
// tells the sender that its earlier messages were read.
std::optional<std::string> NotifySocket::next() const {
    epoll_event ready{};
    if (::epoll_wait(fd(), &ready, 1, 0) != 1) return std::nullopt;
    std::array<char, 4096> text{};
    iovec part{.iov_base = text.data(), .iov_len = text.size()};
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(ucred))> control{};
    msghdr message{.msg_iov = &part, .msg_iovlen = 1, .msg_control = control.data(), .msg_controllen = control.size()};
    const ssize_t size = ::recvmsg(ready.data.fd, &message, MSG_CMSG_CLOEXEC);
    if (size < 0) return std::nullopt;
    const cmsghdr* header = CMSG_FIRSTHDR(&message);
    if (header == nullptr || header->cmsg_type != SCM_CREDENTIALS) return "";
    ucred sender{};
    std::memcpy(&sender, CMSG_DATA(header), sizeof sender);
    const bool is_trusted = sender.uid == ::getuid() || sender.uid == 0 || is_own_descendant(sender.pid);
    return std::string{text.data(), is_trusted ? static_cast<std::size_t>(size) : 0};
}

}  // namespace bellwether::run
