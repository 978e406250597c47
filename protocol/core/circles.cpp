#include "protocol/core/circles.hpp"

#include <algorithm>
#include <cstddef>
#include <set>

namespace bellwether::protocol {

namespace {

// Searches by breadth, and only through the waits that count.
Circle shortest_circle(const KnownWait& first, std::span<const KnownWait> waits, const auto& counts) {
    if (!counts(first)) return {};
    struct Step {
        const KnownWait* wait;
        std::size_t before;
    };
    std::vector<Step> steps{{&first, 0}};
    std::set<ElectionName> reached{first.wanted};
    for (std::size_t place = 0; place < steps.size(); ++place) {
        const ElectionName& wanted = steps[place].wait->wanted;
        if (wanted == first.held) {
            Circle circle{&first};
            for (; place != 0; place = steps[place].before) circle.insert(circle.begin() + 1, steps[place].wait);
            return circle;
        }
        for (const KnownWait& next : std::ranges::equal_range(waits, wanted, {}, &KnownWait::held)) {
            if (counts(next) && reached.insert(next.wanted).second) steps.push_back({&next, place});
        }
    }
    return {};
}

// News is late, so it may tell of waits that have followed each other.
bool has_stood_at_one_moment(const Circle& circle) {
    Time all_begun = long_ago;
    Time all_seen = never;
    for (const KnownWait* wait : circle) {
        all_begun = std::max(all_begun, wait->since);
        all_seen = std::min(all_seen, wait->seen_at);
    }
    return all_begun <= all_seen;
}

}  // namespace

Circle circle_of(const KnownWait& first, std::span<const KnownWait> waits, Time begun_by) {
    return shortest_circle(first, waits, [&](const KnownWait& wait) { return wait.since <= begun_by; });
}

// The call for the last name in the alphabet gives way, so the hosts need not agree on one.
Circle deadlock_of(const KnownWait& first, std::span<const KnownWait> waits) {
    const auto counts = [&](const KnownWait& wait) { return wait.is_endless && wait.wanted <= first.wanted; };
    Circle circle = shortest_circle(first, waits, counts);
    if (!has_stood_at_one_moment(circle)) circle.clear();
    return circle;
}

LockCircle for_people(const Circle& circle) {
    LockCircle named;
    for (const KnownWait* wait : circle) named.holders.push_back({wait->held, wait->host, wait->pid});
    return named;
}

}  // namespace bellwether::protocol
