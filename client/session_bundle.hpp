// Lets the sessions of a set of shards rest. One connection says for all of them that they are alive, and receives
// their extensions in one message, so no session needs a call of next() for either.
//
// A session relies on the bundle only while the daemon confirms that. Before, and with a daemon that knows no bundles,
// it does both on its own connection.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "client/connection.hpp"
#include "client/poller.hpp"
#include "client/session.hpp"
#include "protocol/base/time.hpp"
#include "protocol/local/bundle.hpp"

namespace bellwether::client {

// Belongs to the thread of its sessions, and must end before their context.
class SessionBundle {
public:
    // Receives the events that would have come from next(). It must not add or remove a session.
    using OnExtended = std::function<void(const Extended&)>;

    SessionBundle() = default;
    // In place of fd(), that alarm watches the connection.
    explicit SessionBundle(Alarm& alarm) : alarm_{&alarm} {}

    // All sessions have the same context and run directory. Remove each before it is destroyed.
    void add(Session& session, OnExtended on_extended);
    void remove(Session& session);

    // Call tend() when the descriptor is readable and at the deadline. Call it before next() of the sessions, which
    // would otherwise lose a token whose extension waits here.
    [[nodiscard]] int fd() const { return connection_ ? connection_->fd() : -1; }
    [[nodiscard]] protocol::Time next_deadline() const { return members_.empty() ? protocol::never : due_; }
    void tend();

private:
    void list_sessions();
    void connect(const Session& joined);
    void disconnect();
    void on(const protocol::session::Bundled& bundled);
    void on(const protocol::session::Extensions& extensions);
    [[nodiscard]] bool can_list(const Session& session) const;

    Alarm* alarm_{};
    std::map<Session*, OnExtended> members_;
    std::map<std::uint64_t, Session*> listed_;  // In the last list, by the numbers that the daemon gave them.
    std::unique_ptr<Connection> connection_;
    protocol::Incarnation incarnation_{};  // Of the connected daemon.
    protocol::Time due_ = protocol::long_ago;  // The next list.
    unsigned unanswered_ = 0;  // Lists in a row.
};

}  // namespace bellwether::client
