// How much of a node the locks of its own host may take, so that they never crowd out services and scheduled jobs.
// docs/internals/rules.md 19.20.
//
// A lock beyond a limit is refused, and its client asks again. So such a call takes no session and no election while it
// waits, and the node needs no deadline for it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>

#include "protocol/election/election.hpp"

namespace bellwether::protocol {

// Each name stays in all heartbeats for a lease after its release, and each change publishes all names. With a lease of
// 18 s, a mesh bears 30 new names a second, but not 75.
inline constexpr int burst_of_lock_names = 20;
inline constexpr int lock_names_a_second = 8;
inline constexpr Duration time_for_a_lock_name = Duration{1s} / lock_names_a_second;

// A token bucket in one number: at `paid_at`, all names that were begun so far have had their time.
[[nodiscard]] inline bool may_begin_lock_name(Time paid_at, Time now) {
    return paid_at <= now + (burst_of_lock_names - 1) * time_for_a_lock_name;
}
[[nodiscard]] inline Time after_new_lock_name(Time paid_at, Time now) {
    return std::max(paid_at, now) + time_for_a_lock_name;
}
[[nodiscard]] std::string too_many_new_lock_names();

// Why one more call for this lock would take room that other work needs; "" if it would not.
[[nodiscard]] std::string lack_of_room_for_lock(const std::map<ElectionName, Election>& elections,
                                                const ElectionName& name, std::size_t free_sessions, Duration lease);

}  // namespace bellwether::protocol
