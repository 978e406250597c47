// Protects memory and time against clients that send too much: libzmq queues a message of any number of parts until the
// last one has arrived, and processes all subscriptions on the thread that uses the socket. The limiter limits how much
// is read from each connection (node/guard/read_limit.hpp) and closes connections that send more than pings and
// accepted messages explain.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include <sys/types.h>
#include <zmq.hpp>

#include "node/guard/curve.hpp"
#include "node/guard/monitor.hpp"
#include "node/guard/read_limit.hpp"
#include "node/guard/refusals.hpp"
#include "node/os/descriptor.hpp"
#include "node/os/event_fd.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::node {

// For listeners for nodes: each node has one connection, and a broken one may still exist.
inline constexpr std::size_t max_mesh_connections = 2 * protocol::max_nodes;
inline constexpr std::size_t max_local_connections = 4096;

// The kind of clients that can connect to the guarded sockets. Counters for local processes begin with local_.
enum class Strangers { hosts, processes };

// The limits of one listener.
struct Allowance {
    ReadLimits reads;
    // The number of connections. More could use up all descriptors, and then libzmq aborts. At the limit, a new
    // connection replaces the oldest one that has not sent a valid message.
    std::size_t connections{};
};

// Whether a client with this key may send messages now. Called from several threads.
using IsGood = std::function<bool(const Proof& proof)>;

// Works on its own thread, because a flood keeps the reading threads busy. The thread wakes when a connection begins,
// ends or reaches its limit.
class ConnectionLimiter {
public:
    // Without `is_good` clients need no key.
    ConnectionLimiter(zmq::context_t& context, Refusals& refusals, Strangers strangers = Strangers::hosts,
                      IsGood is_good = {});
    // Must end before the guarded sockets.
    ~ConnectionLimiter();
    ConnectionLimiter(const ConnectionLimiter&) = delete;
    ConnectionLimiter& operator=(const ConnectionLimiter&) = delete;

    // Call this before start() and before `listener` is bound. `what` is the purpose of the listener, for the log.
    void guard(zmq::socket_t& listener, const Allowance& allowance, const std::string& what);

    void start();

    // In place of the number in the allowance of each listener. It closes no connection.
    void allow_connections(std::size_t connections);

    // Accounts for a valid message of this size from the message's connection.
    void credit(const zmq::message_t& message, std::size_t bytes);

    // Closes the connection of the message; ZeroMQ then frees its queue.
    void shut(const zmq::message_t& message);
    // Closes a connection without counting it. `ends` is from ends_of(). Returns whether it was still open.
    [[nodiscard]] bool shut(int fd, const std::string& ends);

    [[nodiscard]] bool is_open(int fd, const std::string& ends);

    // Sets whether a connection is safe from being replaced by a new one, as it is after credit() or admits().
    void keep(int fd, const std::string& ends, bool is_kept);

    // Whether the key of the message's connection is valid. If it is not, or no longer, the connection is closed.
    [[nodiscard]] bool admits(const zmq::message_t& message, const Proof& proof);
    // The same, but a new connection may still replace this one.
    [[nodiscard]] bool has_good_key(const zmq::message_t& message, const Proof& proof);
    // Closes connections whose key was revoked. Connections whose key is not known yet are checked at their first
    // message.
    void shut_revoked();

private:
    // The node that opened a connection, and its key.
    struct Maker {
        protocol::NodeId sender{};
        std::string key;
        [[nodiscard]] Proof proof() const { return {.sender = sender, .key = key}; }
    };
    struct Connection {
        std::optional<Maker> maker;  // Known after the first message.
        bool known{};  // It has sent a valid message.
        std::uint64_t number{};  // Counts the accepted connections.
        std::string ends;  // They show whether the descriptor still belongs to the same connection.
        ino_t inode{};  // Unlike the ends, it outlasts a reset, until libzmq closes the descriptor.
    };
    struct Listener {
        Listener(zmq::context_t& context, zmq::socket_t& guarded, const Allowance& allowed, std::string name);

        Monitor monitor;
        Allowance allowance;
        std::string what;
        std::map<int, Connection> connections;
        std::deque<std::pair<int, std::uint64_t>>
            newcomers;  // Descriptors and numbers. Some may have sent valid messages or ended since.
        std::uint64_t last_number{};
        std::chrono::steady_clock::time_point next_look_for_closed{};
    };

    // What a message showed about its connection before the monitor reported the connection.
    struct Early {
        std::string ends;
        Maker maker;
        bool known{};
        bool shut{};
    };

    [[nodiscard]] bool note_key(const zmq::message_t& message, const Proof& proof, bool is_known);
    void run();
    void drain(Listener& listener);
    void admit(Listener& listener, int fd);
    static void forget_closed(Listener& listener);
    void catch_up(Listener& listener, int fd);
    [[nodiscard]] Early* early(int fd);
    [[nodiscard]] static std::optional<int> oldest_newcomer(Listener& listener);
    void shut_full();
    [[nodiscard]] static bool end_if_same(int fd, const Connection& connection);

    zmq::context_t& context_;
    Refusals& refusals_;
    Strangers strangers_;
    IsGood is_good_;
    std::string connections_shut_;
    std::string handshakes_refused_;
    EventFd stop_;
    Descriptor epoll_;
    std::list<Listener> listeners_;
    std::map<int, Early> early_;
    std::mutex mutex_;  // Protects `connections` and `early_`.
    std::thread thread_;
};

}  // namespace bellwether::node
