// leader.sock: sends every subscriber the present leaders, then each change, and knows which deadlines were shown. The
// socket is an XPUB, which reports subscriptions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <zmq.hpp>

#include "node/guard/connection_limiter.hpp"
#include "node/guard/part_reader.hpp"
#include "node/guard/refusals.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::node {

// The prefixes to which clients have subscribed. It may contain prefixes that are no longer in use, but never misses
// one.
class Subscriptions {
public:
    // Applies a frame of an XPUB: "\1prefix" for a new subscription, "\0prefix" when the last subscription to this
    // prefix has ended.
    void apply(std::string_view frame);
    [[nodiscard]] bool want(std::string_view topic) const;
    [[nodiscard]] bool crowded() const;
    [[nodiscard]] std::size_t size() const { return prefixes_.size(); }

private:
    std::set<std::string, std::less<>> prefixes_;
    // The number of prefixes that did not fit. While it is not 0, every topic counts as wanted.
    std::uint64_t unknown_ = 0;
};

class Announcer {
public:
    Announcer(zmq::context_t& context, Refusals& refusals);

    // Call this once, before bind(). The limiter must end before this object does.
    void guard_with(ConnectionLimiter& limiter);

    // `endpoint` is in ZeroMQ's notation. Throws zmq::error_t.
    void bind(const std::string& endpoint) { socket_.bind(endpoint); }

    [[nodiscard]] SocketReadiness& readiness() { return reader_.readiness(); }

    // Sends new subscribers the state of every election that they subscribe to. Returns whether there is more to do.
    [[nodiscard]] bool receive();

    void announce(const protocol::Announcement& announcement);

    // For the node, which gives no deadlines while no process listens.
    [[nodiscard]] std::vector<protocol::Listened> take_listened() { return std::exchange(listened_, {}); }

    // From now on new subscribers are not shown this deadline.
    [[nodiscard]] protocol::Hidden hide(const protocol::HideDeadline& deadline);

    [[nodiscard]] std::size_t prefixes() const { return subscriptions_.size(); }

private:
    // The last announcement of an election.
    struct State {
        std::string leader_topic;
        std::string view_topic;
        protocol::Announcement last;
        protocol::Time shown_until = protocol::long_ago;  // The last deadline that may have reached a subscriber.
        bool is_unheard = false;  // As the node was told.
        bool lacks_deadline = false;  // It leads, and gives none because of that.
    };

    [[nodiscard]] bool read_subscriptions(int cap);
    void look_at(const zmq::message_t& subscription);
    void greet();
    void note_listeners(const protocol::ElectionName& election, State& state, bool is_heard);
    void forget_silent();
    void send_with_deadline(State& state);
    void send_view(const State& state);
    void send(const std::string& topic, const protocol::Frame& frame);

    zmq::socket_t socket_;
    PartReader reader_;
    ConnectionLimiter* limiter_ = nullptr;
    Refusals& refusals_;
    zmq::message_t frame_;
    Subscriptions subscriptions_;
    std::set<std::string, std::less<>> newcomers_;  // Prefixes of new subscribers that have not received anything yet.
    std::map<protocol::ElectionName, State> elections_;
    std::vector<protocol::Listened> listened_;
    protocol::Time clock_{};  // The time of the newest announcement.
};

}  // namespace bellwether::node
