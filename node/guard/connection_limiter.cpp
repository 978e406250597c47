#include "node/guard/connection_limiter.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cerrno>
#include <cstddef>
#include <system_error>
#include <utility>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include "node/guard/connection_ends.hpp"
#include "node/guard/read_limit.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {
namespace {

int must(int result, const char* what) {
    if (result < 0) throw std::system_error{errno, std::generic_category(), what};
    return result;
}

void watch(int epoll, int fd, std::uint32_t events) {
    epoll_event event{};
    event.events = events;
    event.data.fd = fd;
    must(epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event), "epoll_ctl");
}

std::string remote_address(int fd) {
    sockaddr_storage address{};
    socklen_t size = sizeof(address);
    if (getpeername(fd, reinterpret_cast<sockaddr*>(&address), &size) != 0) return "a stranger";
    if (address.ss_family == AF_UNIX) return "a local process";
    char text[INET6_ADDRSTRLEN] = {};
    const void* bytes = address.ss_family == AF_INET6
                            ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr)
                            : static_cast<const void*>(&reinterpret_cast<const sockaddr_in&>(address).sin_addr);
    inet_ntop(address.ss_family, bytes, text, sizeof(text));
    return text;
}

// libzmq then sees the end of the connection and closes it. With a linger of 0 that resets the connection, which tells
// the sender that nothing is read any more.
bool end(int fd) {
    end_reads(fd);
    const linger reset{.l_onoff = 1, .l_linger = 0};
    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
    return shutdown(fd, SHUT_RDWR) == 0;
}

std::string prefix_of(Strangers strangers) { return strangers == Strangers::processes ? "local_" : ""; }

// "" if the other side has done nothing wrong. A peer gives up its handshakes while this daemon stands still or a link
// is broken, and a probe only checks whether the daemon runs. A peer may also have another key or mode.
std::string fault_of(const MonitorEvent& failure, Strangers strangers) {
    const auto is = [&](int what, std::uint32_t value) { return failure.what == what && failure.value == value; };
    const bool may_be_peer = strangers == Strangers::hosts;
    const std::string advice = may_be_peer ? std::string{". "} + where_to_subscribe : "";
    if (is(ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL, greeting_refused))
        return "a client connected that claims a reserved routing id, or does not speak ZMTP 3" + advice;
    if (may_be_peer && is(ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL, greeting_rejected))
        return "a daemon or a program hung up after the greeting of this node" + advice;
    if (failure.what == ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL) return "";
    if (may_be_peer && is(ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL, ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH))
        return "a daemon with another security.mode, or a program, has connected" + advice;
    if (is(ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL, ZMQ_PROTOCOL_ERROR_ZMTP_CRYPTOGRAPHIC))
        return "a daemon or a program connected whose handshake the key of this node cannot decrypt";
    return "a client connected that does not speak the protocol of this port" + advice;
}

}  // namespace

ConnectionLimiter::Listener::Listener(zmq::context_t& context, zmq::socket_t& guarded, const Allowance& allowed,
                                      std::string name)
    : monitor{context, guarded, ZMQ_EVENT_LISTENING | ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED | handshake_failures},
      allowance{allowed},
      what{std::move(name)} {}

ConnectionLimiter::ConnectionLimiter(zmq::context_t& context, Refusals& refusals, Strangers strangers, IsGood is_good)
    : context_{context},
      refusals_{refusals},
      strangers_{strangers},
      is_good_{is_good ? std::move(is_good) : [](const Proof&) { return true; }},
      connections_shut_{prefix_of(strangers) + "connections_shut"},
      handshakes_refused_{prefix_of(strangers) + "handshakes_refused"},
      epoll_{must(epoll_create1(EPOLL_CLOEXEC), "epoll_create1")} {
    watch(epoll_.get(), stop_.fd(), EPOLLIN);
    watch(epoll_.get(), full_event().fd(), EPOLLIN | EPOLLET);
}

ConnectionLimiter::~ConnectionLimiter() {
    if (!thread_.joinable()) return;
    stop_.signal();
    thread_.join();
}

void ConnectionLimiter::guard(zmq::socket_t& listener, const Allowance& allowance, const std::string& what) {
    assert(!thread_.joinable());
    watch(epoll_.get(), listeners_.emplace_back(context_, listener, allowance, what).monitor.fd(), EPOLLIN);
}

// Reads the first events before the thread starts: they concern the listeners, whose connections then have their limits
// from the first byte. A monitor's descriptor only reports events after a first read.
void ConnectionLimiter::start() {
    for (Listener& listener : listeners_) drain(listener);
    thread_ = start_thread("connection limiter", [this] { run(); });
}

void ConnectionLimiter::allow_connections(std::size_t connections) {
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) listener.allowance.connections = connections;
}

void ConnectionLimiter::credit(const zmq::message_t& message, std::size_t bytes) {
    const int fd = source_of(message);
    account_for_reads(fd, static_cast<std::int64_t>(bytes));
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) {
        const auto found = listener.connections.find(fd);
        if (found == listener.connections.end()) continue;
        found->second.known = true;
    }
}

void ConnectionLimiter::shut(const zmq::message_t& message) {
    const int fd = source_of(message);
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) {
        const auto found = listener.connections.find(fd);
        if (found == listener.connections.end()) continue;
        if (end_if_same(fd, found->second)) refusals_.count(connections_shut_);
        listener.connections.erase(found);
        return;
    }
    if (Early* told = early(fd)) told->shut = true;
}

bool ConnectionLimiter::shut(int fd, const std::string& ends) {
    const std::lock_guard lock{mutex_};
    return !ends.empty() && ends_of(fd) == ends && end(fd);
}

// The kernel is asked only about a connection that the monitor has not reported yet, or that has ended.
bool ConnectionLimiter::is_open(int fd, const std::string& ends) {
    const std::lock_guard lock{mutex_};
    const auto has_it = [&](const Listener& listener) {
        const auto found = listener.connections.find(fd);
        return found != listener.connections.end() && found->second.ends == ends;
    };
    return !ends.empty() && (std::ranges::any_of(listeners_, has_it) || ends_of(fd) == ends);
}

void ConnectionLimiter::keep(int fd, const std::string& ends, bool is_kept) {
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) {
        const auto found = listener.connections.find(fd);
        if (found == listener.connections.end() || found->second.ends != ends) continue;
        const bool was_kept = std::exchange(found->second.known, is_kept);
        if (!was_kept || is_kept) continue;
        std::erase(listener.newcomers, std::pair{fd, found->second.number});
        listener.newcomers.emplace_front(fd, found->second.number);
    }
}

bool ConnectionLimiter::admits(const zmq::message_t& message, const Proof& proof) {
    return note_key(message, proof, true);
}

bool ConnectionLimiter::has_good_key(const zmq::message_t& message, const Proof& proof) {
    return note_key(message, proof, false);
}

bool ConnectionLimiter::note_key(const zmq::message_t& message, const Proof& proof, bool is_known) {
    if (!is_good_(proof)) {
        shut(message);
        return false;
    }
    const int fd = source_of(message);
    const Maker maker{.sender = proof.sender, .key = std::string{proof.key}};
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) {
        const auto found = listener.connections.find(fd);
        if (found == listener.connections.end()) continue;
        found->second.maker = maker;
        if (is_known) found->second.known = true;
        return true;
    }
    if (Early* told = early(fd)) {
        told->maker = maker;
        told->known = is_known;
    }
    return true;
}

// If the connection has ended, the message is late and not early; then it has no addresses any more.
ConnectionLimiter::Early* ConnectionLimiter::early(int fd) {
    const std::string ends = ends_of(fd);
    if (ends.empty()) return nullptr;
    Early& early = early_[fd];
    if (early.ends != ends) early = {.ends = ends, .maker = {}};
    return &early;
}

void ConnectionLimiter::shut_revoked() {
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) {
        std::erase_if(listener.connections, [&](const auto& entry) {
            const auto& [fd, connection] = entry;
            if (!connection.maker || is_good_(connection.maker->proof())) return false;
            if (end_if_same(fd, connection)) refusals_.count(connections_shut_);
            return true;
        });
    }
}

// Descriptors are reused, so this must not end another connection or a listener. A listener has the address of its
// connections, and closes them without an event when it is bound again.
bool ConnectionLimiter::end_if_same(int fd, const Connection& connection) {
    const std::string ends = ends_of(fd);
    // A connection that was reset has no addresses, but may still have bytes to read.
    if (ends.empty()) end_reads(fd);
    return !ends.empty() && ends == connection.ends && end(fd);
}

void ConnectionLimiter::run() {
    std::array<epoll_event, 64> events{};
    for (;;) {
        const int count = epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), -1);
        if (count < 0 && errno != EINTR) throw std::system_error{errno, std::generic_category(), "epoll_wait"};
        for (int i = 0; i < count; ++i) {
            const int fd = events.at(static_cast<std::size_t>(i)).data.fd;
            if (fd == stop_.fd()) return;
            if (fd == full_event().fd()) shut_full();
            for (Listener& listener : listeners_) {
                if (listener.monitor.fd() == fd) drain(listener);
            }
        }
    }
}

void ConnectionLimiter::shut_full() {
    const std::lock_guard lock{mutex_};
    for (Listener& listener : listeners_) {
        std::erase_if(listener.connections, [&](const auto& entry) {
            const int fd = entry.first;
            if (!is_full(fd)) return false;
            const std::string sender = remote_address(fd);
            (void)end(fd);
            refusals_.report(connections_shut_, sender,
                             "sends more to the listener for " + listener.what +
                                 " than any node or program needs to: connection shut");
            return true;
        });
    }
}

void ConnectionLimiter::drain(Listener& listener) {
    while (const auto event = listener.monitor.next()) {
        const int fd = static_cast<int>(event->value);
        if (is_handshake_failure(*event)) {
            if (event->what == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH) {
                refusals_.count(handshakes_refused_);  // The ZapHandler has logged the key and the address.
            } else if (const std::string fault = fault_of(*event, strangers_); !fault.empty()) {
                refusals_.report(handshakes_refused_, "listener for " + listener.what, fault);
            }
        } else if (event->what == ZMQ_EVENT_LISTENING) {
            limit_reads_of_listener(fd, listener.allowance.reads);
        } else {
            const std::lock_guard lock{mutex_};
            listener.connections.erase(fd);
            if (event->what == ZMQ_EVENT_ACCEPTED) {
                admit(listener, fd);
                catch_up(listener, fd);
            } else if (const auto told = early_.find(fd); told != early_.end() && told->second.ends != ends_of(fd)) {
                early_.erase(told);  // If the ends match, a newer connection may have this descriptor.
            }
        }
    }
}

void ConnectionLimiter::catch_up(Listener& listener, int fd) {
    const auto told = early_.extract(fd);
    const auto found = listener.connections.find(fd);
    if (told.empty() || found == listener.connections.end() || told.mapped().ends != found->second.ends) return;
    // The key may have been revoked in the meantime.
    if (told.mapped().shut || !is_good_(told.mapped().maker.proof())) {
        if (end_if_same(fd, found->second)) refusals_.count(connections_shut_);
        listener.connections.erase(found);
    } else {
        found->second.maker = told.mapped().maker;
        found->second.known = told.mapped().known;
    }
}

// A listener that moves or gets another key closes its connections without an event. Finding them takes a system call
// for each connection, so a flood must not cause that at each accept.
void ConnectionLimiter::forget_closed(Listener& listener) {
    const auto now = std::chrono::steady_clock::now();
    if (now < listener.next_look_for_closed) return;
    listener.next_look_for_closed = now + std::chrono::seconds{1};
    std::erase_if(listener.connections, [](const auto& each) { return inode_of(each.first) != each.second.inode; });
}

void ConnectionLimiter::admit(Listener& listener, int fd) {
    if (listener.connections.size() >= listener.allowance.connections) forget_closed(listener);
    const auto newcomer = oldest_newcomer(listener);
    if (listener.connections.size() >= listener.allowance.connections) {
        refusals_.report(connections_shut_, "listener for " + listener.what, "too many connections at once");
        if (!newcomer) {
            (void)end(fd);
            return;
        }
        // Otherwise a client that opens connections and sends nothing would keep all others out.
        (void)end_if_same(*newcomer, listener.connections.at(*newcomer));
        listener.connections.erase(*newcomer);
    }
    limit_reads(fd, listener.allowance.reads);
    const std::uint64_t number = ++listener.last_number;
    listener.connections.emplace(fd, Connection{.number = number, .ends = ends_of(fd), .inode = inode_of(fd)});
    listener.newcomers.emplace_back(fd, number);
    // A silent connection, such as a subscriber, stays at the front and would keep those behind it in the list.
    if (listener.newcomers.size() > 2 * listener.connections.size() + 64) {
        std::erase_if(listener.newcomers, [&](const auto& each) {
            const auto found = listener.connections.find(each.first);
            return found == listener.connections.end() || found->second.number != each.second;
        });
    }
    if (is_full(fd)) full_event().signal();  // It reached its limit before we knew the connection.
}

// The oldest connection that has not sent a valid message.
std::optional<int> ConnectionLimiter::oldest_newcomer(Listener& listener) {
    while (!listener.newcomers.empty()) {
        const auto& [fd, number] = listener.newcomers.front();
        const auto found = listener.connections.find(fd);
        if (found != listener.connections.end() && found->second.number == number && !found->second.known) return fd;
        listener.newcomers.pop_front();
    }
    return std::nullopt;
}

}  // namespace bellwether::node
