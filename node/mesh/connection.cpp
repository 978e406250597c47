#include "node/mesh/connection.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include <sys/socket.h>

#include "node/config/socket_address.hpp"
#include "node/guard/connection_ends.hpp"
#include "node/guard/read_limit.hpp"
#include "node/mesh/socket_options.hpp"
#include "node/os/clock.hpp"
#include "node/os/descriptor.hpp"
#include "protocol/status/older_daemons.hpp"

namespace bellwether::node {
namespace {

// How long a new connection may take before status and log report it.
constexpr std::chrono::seconds time_to_connect{2};
// How long after its own timeouts ZeroMQ may report the end of an attempt.
constexpr std::chrono::seconds time_to_report{1};

// Checks this by binding a socket, which only works with an address of this host.
bool is_of_this_host(const std::string& address) {
    const SocketAddress own = socket_address({address, 0}, SOCK_DGRAM);
    if (!own) return false;
    const Descriptor socket{::socket(own->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
    return socket && ::bind(socket.get(), own->ai_addr, own->ai_addrlen) == 0;
}

}  // namespace

Connection::Connection(zmq::context_t& context, zmq::socket_type type, const Endpoint& endpoint, std::string peer,
                       std::vector<Way> ways, Resolver& resolver, Asker asker, Refusals& refusals)
    : socket_{context, type},
      monitor_{context, socket_,
               ZMQ_EVENT_CONNECTED | ZMQ_EVENT_CONNECT_RETRIED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED |
                   ZMQ_EVENT_DISCONNECTED | handshake_failures},
      endpoint_{endpoint},
      peer_{std::move(peer)},
      resolver_{resolver},
      asker_{asker},
      refusals_{refusals},
      named_{!address_of(endpoint.host)},
      down_since_{clock_now()},
      ways_{std::move(ways)} {}

void Connection::set_timing(std::chrono::milliseconds retransmit) {
    retransmit_ = retransmit;
    if (fd_ >= 0 && up_) retransmit_early(fd_, retransmit);
    const std::chrono::milliseconds connect_timeout{socket_.get(zmq::sockopt::connect_timeout)};
    longest_attempt_ = connect_timeout + std::chrono::milliseconds{socket_.get(zmq::sockopt::handshake_ivl)};
    attempts_ = Attempts{connect_timeout};
    attempts_.begin(clock_now());
}

void Connection::connect(std::chrono::milliseconds retransmit) {
    set_timing(retransmit);
    look_up();
}

void Connection::report(std::string_view kind, const std::string& sentence) {
    is_for_worker_ ? refusals_.count(kind) : refusals_.report(kind, peer_, sentence);
}

void Connection::move_to(const Endpoint& endpoint) {
    if (endpoint == endpoint_) return;
    resolver_.rest(asker_);
    asker_ = resolver_.new_asker();  // An answer that is under way is about the old name.
    addresses_.keep_former(up_);
    endpoint_ = endpoint;
    named_ = !address_of(endpoint.host);
    unresolved_ = false;
    hindrance_ = {};
    look_up();
}

void Connection::look_up() {
    if (named_ && !up_) resolver_.watch(asker_, endpoint_.host);
    use(named_ ? std::vector<std::string>{} : std::vector{*address_of(endpoint_.host)});
}

void Connection::use(const std::vector<std::string>& hosts) {
    if (!addresses_.take(hosts, endpoint_.port)) return;
    close();
    open();
}

void Connection::resolved(const Resolved& answer) {
    if (up_) return;
    unresolved_ = answer.addresses.empty();
    if (unresolved_) {
        report("names_unresolved", "the host name " + endpoint_.host + " cannot be resolved; trying again");
        return;
    }
    use(answer.addresses);
}

void Connection::open() {
    retry_at_ = protocol::never;
    if (ways_.empty() || !addresses_.is_known()) return;
    drop_events();
    choose_way(socket_, ways_[way_]);
    connect_tcp(socket_, addresses_.present());
    attempts_.begin(clock_now());
    open_ = addresses_.present().str();
    expect_event();
}

void Connection::close() {
    if (!open_.empty()) socket_.disconnect(std::exchange(open_, ""));
    up_ = has_connected_ = false;
    fd_ = -1;
}

// An event does not name its attempt. Those that come before the next attempt begins are of a closed one.
void Connection::drop_events() {
    monitor_.readiness().touch();
    while (const auto event = monitor_.next()) {
        if (event->what == ZMQ_EVENT_CONNECT_RETRIED) will_return_ = false;
    }
}

// ZeroMQ gives up on some failures, and a late event may hide that it has. So each attempt has a deadline.
void Connection::expect_event(protocol::Duration delay) {
    if (!up_) retry_at_ = clock_now() + delay + longest_attempt_ + time_to_report;
}

// After an orderly close, the kernel would go on trying to deliver what was sent.
void Connection::begin_anew(protocol::Time at) {
    constexpr linger not_at_all{.l_onoff = 1, .l_linger = 0};
    if (fd_ >= 0 && up_) (void)::setsockopt(fd_, SOL_SOCKET, SO_LINGER, &not_at_all, sizeof not_at_all);
    close();
    went_down();
    retry_at_ = at;
}

void Connection::credit(const zmq::message_t& message) const {
    constexpr std::size_t sealed = 33;  // Bytes that encryption adds.
    const std::size_t size = message.size() + (is_plain() ? 0 : sealed);
    const std::size_t head = size < 256 ? 2 : 9;
    account_for_reads(fd_, static_cast<std::int64_t>(head + size));
}

void Connection::shut_if_full() {
    if (fd_ < 0 || !is_full(fd_)) return;
    refusals_.report("connections_shut", peer_, "sends more than it was asked for: connection shut");
    close();
    went_down();
    retry_at_ = clock_now() + pace_;
}

bool Connection::observe() {
    if (open_.empty()) {
        drop_events();
        return false;
    }
    bool broke = false;
    bool gave_up = false;
    bool missed = false;
    while (const auto event = monitor_.next()) {
        if (event->what == ZMQ_EVENT_CONNECTED) {
            note_connected(static_cast<int>(event->value));
        } else if (event->what == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) {
            if (has_connected_) went_up();
        } else if (event->what == ZMQ_EVENT_CONNECT_RETRIED) {
            missed = !std::exchange(will_return_, false);
            if (missed) hindrance_ = {};  // No process listens there now, so an earlier refusal is out of date.
            if (missed) attempts_.fail(clock_now());
            attempts_.begin(clock_now() + std::chrono::milliseconds{event->value});
            expect_event(std::chrono::milliseconds{event->value});
        } else {
            // A failed handshake ends the connection, too: the success before it may have been of a closed attempt.
            broke |= up_;
            if (up_) went_down();
            if (is_handshake_failure(*event)) {
                gave_up = note_failure(*event);
                will_return_ = true;
            }
        }
    }
    shut_if_full();
    // Acts once on all failures since the last call.
    if (up_ || ways_.empty()) return broke;
    if (gave_up) {
        try_next_way();
    } else if (missed && !open_.empty() && addresses_.are_several()) {
        try_next_address();
    }
    return broke;
}

// Returns whether to go on from here: there is another way or a former address, or ZeroMQ does not try again by itself.
bool Connection::note_failure(const MonitorEvent& failure) {
    hindrance_ = reason_of(failure);
    refused_ |= failure.what == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;
    // It is no error yet while there is another way to try.
    if (failures_ + 1 < ways_.size()) {
        refusals_.count("handshakes_failed");
    } else {
        report("handshakes_failed", hindrance_.text + ", at " + place_in_use().str());
        refused_ |= has_another_key(failure);
    }
    const bool tries_again = failure.what == ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL;
    return !tries_again || ways_.size() > 1 || !is_plain() || addresses_.has_former();
}

// A daemon runs there with a key that this node does not expect, or only one of the two uses keys.
bool Connection::has_another_key(const MonitorEvent& failure) const {
    if (failure.value == ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH) return true;
    return !is_plain() && failure.value == EPIPE && !attempts_.is_overdue(clock_now()) && misdirection().empty();
}

// The endpoint of the configuration, unless that is new and the peer is still at its former one.
const Endpoint& Connection::place_in_use() const { return addresses_.is_former() ? addresses_.present() : endpoint_; }

std::string Connection::place() const {
    if (is_for_worker_) return endpoint_.str();
    const bool is_subscriber = socket_.get(zmq::sockopt::type) == ZMQ_SUB;
    return (up_ ? place_in_use() : endpoint_).str() + (is_subscriber ? " (heartbeats)" : " (votes)");
}

std::string Connection::misdirection() const {
    const std::string& address = addresses_.present().host;
    if (!named_ || address.empty() || addresses_.is_former() || !is_of_this_host(address)) return "";
    return "the name " + endpoint_.host + " resolves to this host itself, " + address + ": check /etc/hosts";
}

Connection::Hindrance Connection::hindrance() const {
    using protocol::LinkFault;
    if (up_ || ways_.empty()) return {};
    if (unresolved_) return {LinkFault::unresolved, "the host name " + endpoint_.host + " cannot be resolved"};
    if (hindrance_.fault != LinkFault::none) return hindrance_;
    const protocol::Time now = clock_now();
    if (now - down_since_ < time_to_connect) return {};
    const std::string& address = addresses_.present().host;
    const std::string why = attempts_.why(now, address);
    return {attempts_.are_unanswered(now, address) ? LinkFault::no_answer : LinkFault::other,
            "cannot reach " + place() + (named_ && !address.empty() ? " at " + address : "") +
                (why.empty() ? "" : ": " + why)};
}

Connection::Hindrance Connection::reason_of(const MonitorEvent& failure) const {
    using protocol::LinkFault;
    if (failure.what == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH) return {LinkFault::refuses_key, protocol::refuses_own_key};
    if (attempts_.is_overdue(clock_now())) return {LinkFault::hangs, protocol::does_not_answer};
    if (failure.value == ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH) {
        return {LinkFault::other_mode,
                is_plain() ? "takes encrypted connections only" : "takes connections in plain text only"};
    }
    if (!is_plain() && failure.value == EPIPE) {
        const std::string elsewhere = misdirection();
        return elsewhere.empty() ? Hindrance{LinkFault::wrong_key, protocol::has_wrong_key}
                                 : Hindrance{LinkFault::other, elsewhere};
    }
    return {LinkFault::other, protocol::speaks_no_protocol};
}

// Tries each way once without delay, then one after each pause.
void Connection::try_next_way() {
    close();
    way_ = (way_ + 1) % ways_.size();
    if (way_ == 0 && addresses_.has_former()) addresses_.turn_to_next();  // Another node may have one of them now.
    if (++failures_ < ways_.size()) {
        open();
    } else {
        retry_at_ = clock_now() + pace_;
    }
}

void Connection::try_next_address() {
    close();
    if (addresses_.miss()) {
        retry_at_ = clock_now() + pace_;
    } else {
        open();
    }
}

void Connection::keep_deadline(protocol::Time now) {
    if (now < retry_at_) return;
    close();
    open();
}

void Connection::change_ways(std::vector<Way> ways, bool own_key_changed) {
    const Way present = ways_.empty() ? Way{} : ways_[way_];
    ways_ = std::move(ways);
    const auto same = std::find(ways_.begin(), ways_.end(), present);
    way_ = same == ways_.end() ? 0 : static_cast<std::size_t>(same - ways_.begin());
    failures_ = 0;
    if (up_ && same != ways_.end() && (!own_key_changed || present.is_plain())) return;
    close();
    open();
}

void Connection::note_connected(int fd) {
    has_connected_ = true;
    expect_event();
    // The descriptor may be closed by now, and the next connection with its number would inherit the limit.
    if (remote_port_of(fd) != addresses_.present().port) return;
    retransmit_early(fd, retransmit_);
    if (max_unread_ == 0) return;
    fd_ = fd;
    watch_own_reads(fd_, max_unread_);
}

void Connection::went_up() {
    if (was_up_) refusals_.count("reconnects");
    up_ = was_up_ = true;
    retry_at_ = protocol::never;
    failures_ = 0;
    addresses_.confirm();
    unresolved_ = will_return_ = false;
    hindrance_ = {};
    if (named_) resolver_.rest(asker_);
}

void Connection::went_down() {
    up_ = false;
    fd_ = -1;
    will_return_ = true;
    down_since_ = clock_now();
    expect_event();
    if (named_) resolver_.watch(asker_, endpoint_.host);
}

}  // namespace bellwether::node
