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
// A thread of its own answers everything that needs no decision: it challenges and accepts each session, confirms
// processes that a session names, sends the last announcements to new subscribers, and answers `status` according to
// what it has said. It refuses other requests.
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
#include <string>
#include <thread>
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
        std::unique_lock lock{mutex_};
        const std::chrono::milliseconds longest = std::chrono::years{100};  // milliseconds::max() would overflow.
        const auto deadline = std::chrono::steady_clock::now() + std::min(timeout, longest);
        for (;;) {
            while (!heard_.empty()) {
                const auto message = std::move(heard_.front());
                heard_.pop_front();
                if (const auto* wanted = std::get_if<Message>(&message)) return *wanted;
            }
            if (changed_.wait_until(lock, deadline) == std::cv_status::timeout && heard_.empty()) return std::nullopt;
        }
    }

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

    void serve();
    void serve_process();
    void serve_request(Parts parts);
    void serve_subscriber();
    void answer(const protocol::session::FromProcess& message);
    void note(const protocol::session::FromNode& said);
    [[nodiscard]] protocol::Status status() const;
    [[nodiscard]] protocol::ElectionStatus status_of_election() const;
    void send_queued();
    void queue(bool to_subscribers, Parts parts);

    zmq::context_t context_;
    zmq::socket_t leader_{context_, zmq::socket_type::xpub};
    zmq::socket_t control_{context_, zmq::socket_type::router};
    const protocol::Incarnation incarnation_;
    const std::string name_;  // Name of the directory.

    std::mutex mutex_;  // Protects the members below.
    std::condition_variable changed_;
    std::deque<protocol::session::FromProcess> heard_;
    std::deque<std::pair<bool, Parts>> queued_;
    std::map<std::string, protocol::Frame> announced_;  // The last announcement of each topic.
    std::optional<protocol::session::Campaign> joining_;
    std::optional<protocol::ElectionName> stands_in_;  // Election of the session.
    std::optional<protocol::session::Granted> granted_;  // The session's current grant.
    bool revoking_{};
    protocol::Frame session_;  // Routing id of the session.
    std::uint64_t sessions_{};
    std::uint64_t announcements_{};
    std::string turned_away_;
    bool done_{};

    Bell bell_;
    std::thread thread_;
};

}  // namespace bellwether::client
