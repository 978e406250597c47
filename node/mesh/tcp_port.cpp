#include "node/mesh/tcp_port.hpp"

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <stdexcept>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <spdlog/spdlog.h>

#include "node/config/host_names.hpp"
#include "node/config/socket_address.hpp"

namespace bellwether::node {
namespace {

// The smallest packet size that every IPv6 path supports, less the headers. A tunnel between the hosts may drop larger
// packets silently.
constexpr int largest_segment = 1280 - 60;

// With ZeroMQ's 100, many simultaneous connections would wait a second for TCP to repeat its SYN.
constexpr int backlog = 1024;

std::string reason_of(int error, const Endpoint& endpoint) {
    switch (error) {
        case EADDRINUSE: return "the port is taken: check whether this node or another daemon already runs here";
        case EADDRNOTAVAIL:
        case ENODEV: return endpoint.host + " is not an address of this host; name one with \"bind\"";
        case EACCES: return "this user may not listen on port " + std::to_string(endpoint.port);
        default: return std::generic_category().message(error);
    }
}

// Returns an empty descriptor and sets `errno` if it fails.
Descriptor listen_on(const Endpoint& endpoint, std::chrono::milliseconds retransmit) {
    // On a host with IPv6 addresses only, "0.0.0.0" must mean all of these, or no peer could connect.
    if (endpoint.host == "0.0.0.0" && !host_has_ipv4()) {
        if (Descriptor port = listen_on({"::", endpoint.port}, retransmit)) return port;
    }
    const SocketAddress address = socket_address(endpoint, SOCK_STREAM);
    if (!address) {
        errno = EADDRNOTAVAIL;
        return {};
    }
    Descriptor port{::socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    if (!port) return {};
    const int yes = 1;
    const int no = 0;
    (void)::setsockopt(port.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    (void)::setsockopt(port.get(), IPPROTO_TCP, TCP_MAXSEG, &largest_segment, sizeof largest_segment);
    retransmit_early(port.get(), retransmit);
    // "::" includes IPv4.
    (void)::setsockopt(port.get(), IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof no);
    if (::bind(port.get(), address->ai_addr, address->ai_addrlen) != 0 || ::listen(port.get(), backlog) != 0) return {};
    return port;
}

std::string complaint(const Endpoint& endpoint, const std::string& what) {
    return "cannot listen on " + endpoint.str() + " for " + what + ": " + reason_of(errno, endpoint);
}

// Waits for `span`. Returns true at once when a stop signal arrives, which remains pending.
bool is_asked_to_end_within(std::chrono::milliseconds span) {
    sigset_t ends;
    ::sigemptyset(&ends);
    for (const int signal : {SIGTERM, SIGINT, SIGQUIT}) ::sigaddset(&ends, signal);
    const Descriptor asked{::signalfd(-1, &ends, SFD_NONBLOCK | SFD_CLOEXEC)};
    pollfd item{.fd = asked.get(), .events = POLLIN, .revents = 0};
    return ::poll(&item, 1, static_cast<int>(span.count())) > 0;
}

bool listens_at_port(std::uint16_t port) {
    std::error_code error;
    for (std::filesystem::directory_iterator each{"/proc/self/fd", error}; each != end(each); each.increment(error)) {
        sockaddr_in6 address{};  // Both families have the port in the same place.
        socklen_t size = sizeof address;
        const int socket = std::stoi(each->path().filename().string());
        if (::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0) continue;
        const bool has_port = address.sin6_family == AF_INET || address.sin6_family == AF_INET6;
        if (has_port && ntohs(address.sin6_port) == port) return true;
    }
    return bool{error};  // Then it cannot be known.
}

// If no descriptor is free, the listener that has just left frees one in a moment, on the thread of ZeroMQ.
int duplicate_patiently(const Descriptor& port) {
    constexpr int most_tries = 20;
    for (int tries = 1;; ++tries) {
        const int copy = ::fcntl(port.get(), F_DUPFD_CLOEXEC, 0);
        if (copy >= 0 || tries == most_tries) return copy;
        (void)::poll(nullptr, 0, 1);
    }
}

}  // namespace

// The trial only binds, so it takes no connection, and keeps no other process from the port.
std::string why_not_listen(const Endpoint& endpoint, const std::string& what) {
    const SocketAddress address = socket_address(endpoint, SOCK_STREAM);
    if (!address) return "";
    const Descriptor trial{::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    const int yes = 1;
    if (!trial || ::setsockopt(trial.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0) return "";
    if (::bind(trial.get(), address->ai_addr, address->ai_addrlen) == 0) return "";
    const int error = errno;
    if (error == EADDRNOTAVAIL) return "its host lacks the address " + endpoint.host;
    if (error != EADDRINUSE) return complaint(endpoint, what);
    return listens_at_port(endpoint.port) ? ""
                                          : "another process listens on " + endpoint.str() + ", its port for " + what;
}

void await_port(const Endpoint& endpoint, const std::string& what, std::chrono::milliseconds patience) {
    constexpr std::chrono::milliseconds between_tries{100};
    for (auto waited = std::chrono::milliseconds{0}; waited < patience; waited += between_tries) {
        if (listen_on(endpoint, usual_retransmit) || (errno != EADDRINUSE && errno != EADDRNOTAVAIL)) return;
        if (waited.count() == 0) spdlog::warn("{}; trying again for a while", complaint(endpoint, what));
        if (is_asked_to_end_within(between_tries)) return;
    }
}

TcpPort::TcpPort(Endpoint endpoint, const std::string& what, std::chrono::milliseconds retransmit)
    : endpoint_{std::move(endpoint)}, port_{listen_on(endpoint_, retransmit)} {
    if (port_) return;
    throw std::runtime_error{complaint(endpoint_, what)};
}

// ZeroMQ gets a copy of the descriptor, and closes it together with its listener.
void TcpPort::serve(zmq::socket_t& listener) {
    if (!port_) return;
    const int copy = duplicate_patiently(port_);
    if (copy < 0) throw std::system_error{errno, std::generic_category(), "no descriptor for " + endpoint_.str()};
    listener.set(zmq::sockopt::ipv6, endpoint_.is_ipv6());
    listener.set(zmq::sockopt::use_fd, copy);
    try {
        listener.bind(endpoint_.str());
    } catch (const zmq::error_t&) {
        ::close(copy);
        throw;
    }
    served_ = listener.get(zmq::sockopt::last_endpoint);
}

void TcpPort::serve_anew(zmq::socket_t& listener) {
    leave(listener);
    serve(listener);
}

void TcpPort::leave(zmq::socket_t& listener) {
    if (!served_.empty()) listener.unbind(std::exchange(served_, ""));
}

void TcpPorts::listen_also(const Endpoint& endpoint) {
    if (endpoint == second_.endpoint()) return;
    TcpPort port = endpoint == first_.endpoint() ? TcpPort{} : TcpPort{endpoint, what_, retransmit_};
    port.serve(socket_);
    second_.leave(socket_);
    second_ = std::move(port);
}

void TcpPorts::serve_anew() {
    first_.serve_anew(socket_);
    second_.serve_anew(socket_);
}

}  // namespace bellwether::node
