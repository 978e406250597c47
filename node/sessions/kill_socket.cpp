#include "node/sessions/kill_socket.hpp"

#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <sstream>
#include <string>
#include <system_error>

#include "node/os/descriptor_passing.hpp"
#include "node/sessions/process_status.hpp"

namespace bellwether::node {

namespace {

constexpr std::size_t most_unnamed = 256;  // Then the oldest is closed.

bool watch_for_input(const Descriptor& epoll, int fd) {
    epoll_event event{.events = EPOLLIN, .data = {.fd = fd}};
    return ::epoll_ctl(epoll.get(), EPOLL_CTL_ADD, fd, &event) == 0;
}

}  // namespace

// A health check that is being started has a copy of the connection, so closing is not enough. Reading closes the
// descriptors that wait in it.
KillWire::~KillWire() {
    if (!connection_) return;
    ::shutdown(fd(), SHUT_RDWR);
    std::array<char, 4096> unread{};
    while (::recv(fd(), unread.data(), unread.size(), MSG_DONTWAIT) > 0) {
    }
}

KillSocket::KillSocket(CommandAccess access) : access_{std::move(access)}, epoll_{::epoll_create1(EPOLL_CLOEXEC)} {
    if (!epoll_) throw std::system_error{errno, std::generic_category(), "no epoll for kill.sock"};
}

void KillSocket::serve(Descriptor listener) {
    if (!watch_for_input(epoll_, listener.get())) {
        throw std::system_error{errno, std::generic_category(), "cannot watch kill.sock"};
    }
    listener_ = std::move(listener);
}

std::vector<KillSocket::Named> KillSocket::take() {
    std::vector<Named> named;
    std::array<epoll_event, 16> events{};
    const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), 0);
    for (int i = 0; i < count; ++i) {
        const int ready = events.at(static_cast<std::size_t>(i)).data.fd;
        ready == listener_.get() ? accept_one() : read_name(ready, named);
    }
    return named;
}

void KillSocket::accept_one() {
    KillWire wire{Descriptor{::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)}};
    if (wire.fd() < 0 || !access_.allows(process_at(wire.fd()), [&] { return groups_at(wire.fd()); })) return;
    if (unnamed_.size() == most_unnamed) unnamed_.pop_front();
    // A wire that is never read would never trip, though its process relies on that. So it trips now.
    if (watch_for_input(epoll_, wire.fd())) unnamed_.push_back(std::move(wire));
}

// The line is "ELECTION TOKEN", and is written in one piece.
void KillSocket::read_name(int connection, std::vector<Named>& named) {
    const auto place = std::ranges::find(unnamed_, connection, &KillWire::fd);
    if (place == unnamed_.end()) return;
    KillWire wire = std::move(*place);
    unnamed_.erase(place);
    ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, connection, nullptr);
    auto [line, other_end] = receive_with_descriptor(connection);
    wire.keep_open(std::move(other_end));
    std::string name;
    protocol::Token token;
    std::istringstream{line} >> name >> token.value;
    const auto election = protocol::ElectionName::parse(name);
    if (!election || token == protocol::Token{}) return;
    named.push_back({*election, token, process_at(connection).uid, std::move(wire)});
}

}  // namespace bellwether::node
