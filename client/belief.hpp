// What is known about the leader of one election: the newest announcement of one node, for as long as it is fresh.
// Pure: the caller passes the time.
#pragma once

#include <cstdint>
#include <optional>

#include "protocol/base/time.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::client {

// After this much silence the leader is unknown. A daemon repeats its announcements at least once a second.
inline constexpr protocol::Duration silence_limit = std::chrono::seconds{3};

class Belief {
public:
    enum class Effect : std::uint8_t {
        changed,  // The leader, its token, the reason, or whether all this is known has changed.
        repeated,  // The same as before.
        outdated,  // Older than the newest announcement, so it is ignored.
    };
    Effect hear(const protocol::Announcement& announcement, protocol::Time now);

    // Returns true once, when the newest announcement is no longer fresh.
    bool expire(protocol::Time now);

    // When expire() will return true; `never` if no announcement is fresh.
    [[nodiscard]] protocol::Time until() const;

    // True if a fresh announcement names a leader. Call expire() first.
    [[nodiscard]] bool is_known() const { return fresh_ && !last_->leader.empty(); }

    // True if this host leads and a process on it may act as the leader at `now`. Also false if `now` is before the
    // time of the announcement: then the clocks differ, and its deadline cannot be compared with `now`.
    [[nodiscard]] bool may_act(protocol::Time now) const;

    // The newest announcement, fresh or not; null before the first.
    [[nodiscard]] const protocol::Announcement* last() const { return last_ ? &*last_ : nullptr; }

private:
    std::optional<protocol::Announcement> last_;
    protocol::Time heard_{};
    bool fresh_{};
};

}  // namespace bellwether::client
