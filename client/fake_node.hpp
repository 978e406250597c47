// A fake daemon to test programs that stand for leadership. It opens the two sockets of a node in a directory of its
// own, has no mesh, and says what the test tells it to say.
//
//     client::FakeNode node{directory};
//     start_my_service(directory);
//     ASSERT_TRUE(node.await<session::Campaign>());
//     node.grant({1001}, 10s);
//     ...
//     node.revoke({1001}, Reason::drain, 2s);
//     ASSERT_TRUE(node.await<session::Revoked>());
//
// A program with several sessions, as for shards or an inner lock, is served through election():
//
//     ASSERT_TRUE(node.election("orders-3").await<session::Campaign>());
//     node.election("orders-3").grant({1001}, 10s);
//
// A thread of its own answers everything that needs no decision: it challenges and accepts each session, confirms
// processes that a session names, sends the last announcements to new subscribers, and answers `status` according to
// what it has said. It refuses other requests. It tells a call of lock() that the lock is held while another session
// has a token, or announce() has named another host.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <zmq.hpp>

#include "client/bell.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/session_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::client {

// Any thread may call its functions. Messages go to the session that campaigned last.
class FakeNode {
public:
    // Creates the directory. Throws zmq::error_t if its path is too long for a socket. To play a restarted daemon, use
    // the same directory and another incarnation.
    explicit FakeNode(const std::filesystem::path& run_dir, protocol::Incarnation incarnation = {1});
    ~FakeNode();
    FakeNode(const FakeNode&) = delete;
    FakeNode& operator=(const FakeNode&) = delete;

    // Waits for the next message of this type, for example protocol::session::Resign, and skips those of other types.
    // Returns nothing if none comes in time. A Campaign is reported once its session has joined.
    template <class Message>
    std::optional<Message> await(std::chrono::milliseconds timeout = std::chrono::seconds{10}) {
        return await_in<Message>(std::nullopt, timeout);
    }

    // The same functions for the sessions of one election. A grant goes to the oldest that waits, a message about a
    // token to its holder, and any other to the newest.
    class Election {
    public:
        template <class Message>
        std::optional<Message> await(std::chrono::milliseconds timeout = std::chrono::seconds{10}) const {
            return node_->await_in<Message>(name_, timeout);
        }
        void grant(protocol::Token token, protocol::Duration span) const;
        void extend(protocol::Token token, protocol::Duration span) const;
        void revoke(protocol::Token token, protocol::Reason reason, protocol::Duration span) const;
        void refuse(const std::string& reason, const std::string& text = "") const;
        void say(const protocol::session::FromNode& message) const;

    private:
        friend class FakeNode;
        Election(FakeNode& node, std::optional<protocol::ElectionName> name) : node_{&node}, name_{name} {}

        FakeNode* node_;
        std::optional<protocol::ElectionName> name_;  // Nothing: the session that campaigned last.
    };
    // A shard has a name such as "orders-3". Throws std::invalid_argument if that is no name of an election.
    [[nodiscard]] Election election(std::string_view name);

    // Messages of a node to the session. A deadline is `span` from now.
    void grant(protocol::Token token, protocol::Duration span);
    void extend(protocol::Token token, protocol::Duration span);
    void revoke(protocol::Token token, protocol::Reason reason, protocol::Duration span);
    void refuse(const std::string& reason, const std::string& text = "");
    void say(const protocol::session::FromNode& message);

    // Sends the announcement to the session and, on leader.sock, to all present and future subscribers of its election.
    // Its incarnation and sequence number are set here.
    void announce(protocol::Announcement announcement);

    // From now on each session is refused with this reason; "" accepts them again.
    void turn_away(const std::string& reason);

private:
    using Parts = std::vector<protocol::Frame>;

    struct Peer {
        protocol::Frame routing_id;
        protocol::session::Campaign campaign;
        protocol::ElectionName election;  // Of a shard: its own name.
        std::uint64_t number{};  // 0 until it has joined.
        std::optional<protocol::session::Granted> granted{};
        bool revoking{};
        bool knows_holder{};
    };
    struct Heard {
        protocol::ElectionName election;
        protocol::session::FromProcess message;
    };

    template <class Message>
    std::optional<Message> await_in(std::optional<protocol::ElectionName> election, std::chrono::milliseconds timeout) {
        const std::chrono::milliseconds longest = std::chrono::years{100};  // milliseconds::max() would overflow.
        const auto deadline = std::chrono::steady_clock::now() + std::min(timeout, longest);
        while (const auto message = next_heard(election, deadline)) {
            if (const auto* wanted = std::get_if<Message>(&*message)) return *wanted;
        }
        return std::nullopt;
    }
    std::optional<protocol::session::FromProcess> next_heard(std::optional<protocol::ElectionName> election,
                                                             std::chrono::steady_clock::time_point deadline);

    void serve();
    void serve_process();
    void serve_request(Parts parts);
    void serve_subscriber();
    void answer(const protocol::Frame& routing_id, const protocol::session::FromProcess& message);
    void welcome(Peer& peer);
    void say_in(std::optional<protocol::ElectionName> election, const protocol::session::FromNode& message);
    [[nodiscard]] Peer* receiver_of(const protocol::ElectionName& election, const protocol::session::FromNode& message);
    void tell(const protocol::Frame& routing_id, const protocol::session::FromNode& message);
    void tell_of_holders();
    [[nodiscard]] protocol::Status status() const;
    [[nodiscard]] protocol::ElectionStatus status_of_election(const protocol::ElectionName& name) const;
    void send_queued();
    void queue(bool to_subscribers, Parts parts);

    zmq::context_t context_;
    zmq::socket_t leader_{context_, zmq::socket_type::xpub};
    zmq::socket_t control_{context_, zmq::socket_type::router};
    const protocol::Incarnation incarnation_;
    const std::string name_;  // Name of the directory.

    std::mutex mutex_;  // Protects the members below.
    std::condition_variable changed_;
    std::deque<Heard> heard_;
    std::deque<std::pair<bool, Parts>> queued_;
    std::map<std::string, protocol::Frame> announced_;  // The last announcement of each topic.
    std::set<protocol::ElectionName> led_elsewhere_;
    std::vector<Peer> peers_;  // In the order of their campaigns, until they resign or are refused.
    protocol::Frame session_;  // Routing id of the session that campaigned last.
    std::uint64_t sessions_{};
    std::uint64_t announcements_{};
    std::string turned_away_;
    bool done_{};

    Bell bell_;
    std::thread thread_;
};

}  // namespace bellwether::client
