// Creates announcements of the election "default" for a history. Each is newer than the one before.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/base/time.hpp"
#include "protocol/messages/local_messages.hpp"
#include "tools/observer/history.hpp"

namespace bellwether::chaos {

using namespace std::chrono_literals;

inline protocol::Time at(protocol::Duration since_start) { return protocol::Time{std::chrono::hours{1}} + since_start; }

inline protocol::Announcement follows(const std::string& node, const std::string& leader, std::uint64_t token) {
    static std::uint64_t seq = 0;
    protocol::Announcement announcement;
    announcement.cluster = "demo";
    announcement.node = node;
    announcement.leader = leader;
    announcement.token = {token};
    announcement.reason = protocol::Reason::elected;
    announcement.incarnation = {7};
    announcement.seq = ++seq;
    return announcement;
}

inline protocol::Announcement leads(const std::string& node, std::uint64_t token, protocol::Time valid_until) {
    protocol::Announcement announcement = follows(node, node, token);
    announcement.is_leader = true;
    announcement.valid_until = valid_until;
    return announcement;
}

// alpha is killed at 100 ms; its last deadline is 250 ms, bravo leads at 300 ms.
inline History killed_leader() {
    History history;
    history.hear(at(0ms), leads("alpha", 1000, at(150ms)));
    history.hear(at(99ms), leads("alpha", 1000, at(250ms)));
    history.mark(at(100ms), "kill alpha");
    history.hear(at(300ms), leads("bravo", 2000, at(450ms)));
    history.hear(at(301ms), follows("charlie", "bravo", 2000));
    history.hear(at(304ms), follows("delta", "bravo", 2000));
    return history;
}

}  // namespace bellwether::chaos
