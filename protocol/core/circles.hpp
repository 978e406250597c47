// Finds holders of locks that wait for each other in a circle. A holder that waits for its own lock is the shortest
// one. docs/internals/rules.md 19.25 and 19.26.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/status/lock_circle.hpp"

namespace bellwether::protocol {

// The holder of `held` waits for `wanted`. By this node's clock, it has certainly done so from `since` to `seen_at`.
struct KnownWait {
    ElectionName held{};
    ElectionName wanted{};
    bool is_endless{};  // The holder stands still, and the call has no time limit.
    std::string host{};
    std::uint32_t pid{};  // Of the holder; 0: not known.
    Time since{};
    Time seen_at{};
    SessionId call{};  // 0 unless it is of this host.
};

// Each wait is for the lock that the next one holds, and the last is for that of the first. Empty: there is no circle.
using Circle = std::vector<const KnownWait*>;

// In these functions, `waits` is sorted by `held`, and `first` is one of them.

// The shortest circle that begins with `first`, of waits that have all begun by then.
[[nodiscard]] Circle circle_of(const KnownWait& first, std::span<const KnownWait> waits, Time begun_by = never);
// A circle that certainly cannot end, and that the call of `first` must break.
[[nodiscard]] Circle deadlock_of(const KnownWait& first, std::span<const KnownWait> waits);

[[nodiscard]] LockCircle for_people(const Circle& circle);

}  // namespace bellwether::protocol
