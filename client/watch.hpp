// Subscribes to the announcements of a daemon, and reports each change of the leader.
//
// A Watch belongs to one thread at a time and starts none itself (the context has an I/O thread). It waits for a daemon
// that does not run yet, and reconnects after a restart.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>

#include <zmq.hpp>

#include "client/belief.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::client {

enum class Topic : std::uint8_t {
    // With deadlines, for processes that act on them. A hand-over waits for the last deadline that was sent to a
    // subscriber.
    leader,
    view,  // Without deadlines, for processes that only want to know the leader. Delays nothing.
};

struct News {
    enum class Kind : std::uint8_t {
        changed,  // What is known about this election has changed.
        repeated,  // The same announcement was repeated.
        // No announcement came for silence_limit, or the deadline has passed: no leader is known. There is no frame.
        unknown,
    };
    Kind kind{};
    protocol::Announcement announcement;  // The newest one that was received.
    protocol::Frame frame;  // The announcement as it was received, with keys that this version may not know.
    protocol::Time received;

    // True if a leader is known; its name is `announcement.leader`. The newest announcement may also name a leader that
    // is no longer valid, so check this first.
    [[nodiscard]] bool is_known() const { return kind != Kind::unknown && !announcement.leader.empty(); }
};

class Watch {
public:
    // `run_dir` is a node's own directory, and need not exist yet. Without `election` all elections are watched. Throws
    // zmq::error_t if the path is too long for a socket.
    Watch(zmq::context_t& context, const std::filesystem::path& run_dir, Topic topic,
          const std::optional<protocol::ElectionName>& election);

    // Waits up to `timeout` for the next piece of news; with 0 it does not wait. Returns nothing if there was none, or
    // if a signal interrupted the wait. News are queued: read all of them before you act on the last.
    [[nodiscard]] std::optional<News> next(std::chrono::milliseconds timeout);

    // For an event loop: readable when something may have arrived. It is edge-triggered: call next(0ms) until it
    // returns nothing, once at the start, then each time the descriptor becomes readable, and at until() at the latest.
    [[nodiscard]] int fd() const;
    [[nodiscard]] protocol::Time until() const;

    // What is known about this election now; null if it was never announced. A belief that this has returned lives as
    // long as the Watch. Beyond 1,024 elections, the Watch forgets other beliefs that have expired.
    [[nodiscard]] const Belief* belief(const protocol::ElectionName& election) const;

    // Number of frames that were no announcements.
    [[nodiscard]] std::uint64_t refused() const { return refused_; }

private:
    struct Entry {
        Belief belief;
        mutable bool is_handed_out{};  // The program may still point at the belief.
    };

    std::optional<News> receive();
    std::optional<News> take(const zmq::message_t& body);
    void make_room();
    std::optional<News> expire();
    void wait_until(protocol::Time deadline, bool& interrupted);

    zmq::socket_t socket_;
    std::map<protocol::ElectionName, Entry> beliefs_;
    std::uint64_t refused_{};
};

}  // namespace bellwether::client
