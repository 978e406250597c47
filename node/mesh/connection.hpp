// A socket connected to one peer, by address or by host name, and the state of that connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <zmq.hpp>

#include "node/config/values.hpp"
#include "node/guard/curve.hpp"
#include "node/guard/monitor.hpp"
#include "node/guard/refusals.hpp"
#include "node/mesh/addresses.hpp"
#include "node/mesh/attempts.hpp"
#include "node/mesh/resolver.hpp"
#include "node/mesh/socket_options.hpp"
#include "protocol/base/time.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

class Connection {
public:
    // `peer` is its name in the log, and `asker` identifies this connection at the resolver. `ways` are the ways to
    // connect, plain or encrypted, which are tried in turn.
    Connection(zmq::context_t& context, zmq::socket_type type, const Endpoint& endpoint, std::string peer,
               std::vector<Way> ways, Resolver& resolver, Asker asker, Refusals& refusals);
    ~Connection() { resolver_.rest(asker_); }
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    // Set its options before connect().
    [[nodiscard]] zmq::socket_t& socket() { return socket_; }
    [[nodiscard]] const std::string& peer() const { return peer_; }
    [[nodiscard]] Asker asker() const { return asker_; }
    [[nodiscard]] Monitor& monitor() { return monitor_; }

    // Limits the bytes that the peer may send before they are read. Above the limit the connection is closed and soon
    // opened again. The queue of ZeroMQ has no limit (node/mesh/socket_options.cpp). Call this before connect().
    void limit_unread(std::int64_t bytes) { max_unread_ = bytes; }
    // Call this for each message that was read.
    void credit(const zmq::message_t& message) const;

    // Its port is the one for workers, and its owner logs hindrance(). Call this before connect().
    void dial_for_worker() { is_for_worker_ = true; }

    // Call this after the options of the socket have changed. They hold for the next connection.
    void set_timing(std::chrono::milliseconds retransmit);
    // The delay before another attempt, once every way and every address has failed.
    void set_pace(protocol::Duration pace) { pace_ = pace; }

    // Connects. A host name is resolved first, and again every few seconds while the connection is down.
    void connect(std::chrono::milliseconds retransmit = usual_retransmit);
    void resolved(const Resolved& answer);

    // The peer has another endpoint. A connection that is up stays where it is.
    void move_to(const Endpoint& endpoint);

    // Processes the connection's events since the last call. Returns whether it was up and broke.
    [[nodiscard]] bool observe();
    // Whether the peer has refused our key, or has answered with another one, since the last call.
    [[nodiscard]] bool take_refusal() { return std::exchange(refused_, false); }

    // Closes the connection, drops what it has not delivered, and connects again at that time.
    void begin_anew(protocol::Time at);

    // The time for the next attempt. While ZeroMQ dials by itself, this is when its attempt is overdue. So a connection
    // that is down always has a deadline, if it has an address and a way.
    [[nodiscard]] protocol::Time deadline() const { return retry_at_; }
    void keep_deadline(protocol::Time now);

    // Replaces the ways to connect. Connects again if the present way is not among them, or if it is encrypted and our
    // own key has changed.
    void change_ways(std::vector<Way> ways, bool own_key_changed);

    [[nodiscard]] bool is_up() const { return up_; }
    [[nodiscard]] bool is_plain() const { return ways_.empty() || ways_[way_].is_plain(); }
    // Why there is no connection. Empty if it is up or has only just broken.
    struct Hindrance {
        protocol::LinkFault fault{};
        std::string text{};
    };
    [[nodiscard]] Hindrance hindrance() const;
    // "tcp://b:7102 (votes)"
    [[nodiscard]] std::string place() const;
    // Explains that the host name leads to this host itself; empty if it does not.
    [[nodiscard]] std::string misdirection() const;

private:
    void report(std::string_view kind, const std::string& sentence);
    void look_up();
    void use(const std::vector<std::string>& hosts);
    void open();
    void close();
    void drop_events();
    void expect_event(protocol::Duration delay = {});
    void note_connected(int fd);
    void went_up();
    void went_down();
    void shut_if_full();
    [[nodiscard]] bool note_failure(const MonitorEvent& failure);
    [[nodiscard]] Hindrance reason_of(const MonitorEvent& failure) const;
    [[nodiscard]] bool has_another_key(const MonitorEvent& failure) const;
    void try_next_way();
    void try_next_address();
    [[nodiscard]] const Endpoint& place_in_use() const;

    zmq::socket_t socket_;
    Monitor monitor_;
    Endpoint endpoint_;
    std::string peer_;
    Resolver& resolver_;
    Asker asker_;
    Refusals& refusals_;
    bool named_;  // The endpoint has a host name that must be resolved.
    Addresses addresses_;
    bool unresolved_ = false;  // The name could not be resolved.
    bool will_return_ = false;  // The connection broke, and ZeroMQ will try the same address again.
    protocol::Time down_since_;
    std::vector<Way> ways_;
    std::size_t way_ = 0;
    std::size_t failures_ = 0;  // Failed attempts since the connection was up.
    protocol::Time retry_at_ = protocol::never;
    Attempts attempts_{std::chrono::seconds{1}};
    std::chrono::milliseconds retransmit_ = usual_retransmit;
    protocol::Duration longest_attempt_{};  // To connect and to shake hands.
    protocol::Duration pace_ = std::chrono::milliseconds{100};
    Hindrance hindrance_;
    std::int64_t max_unread_ = 0;  // 0 means no limit.
    int fd_ = -1;  // The descriptor of a connection with a limit.
    std::string open_;  // To which address ZeroMQ is connected or tries to connect; empty: none.
    bool has_connected_ = false;  // TCP has connected since open().
    bool up_ = false;
    bool was_up_ = false;
    bool refused_ = false;
    bool is_for_worker_ = false;
};

}  // namespace bellwether::node
