// Which elections a step looks at, and a summary of those that sleep. So a step for one election of a thousand does not
// visit the others.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "protocol/election/election.hpp"

namespace bellwether::protocol {

class Agenda {
public:
    using Elections = std::map<ElectionName, Election>;

    // Starts anew. Call it when an election was removed, or when the deadline of one that sleeps has moved.
    void review(Elections& elections);
    void add(Election& election);
    // Call it before the election changes.
    void wake(Election& election);
    // Ends a step: all elections sleep.
    void rest(Elections& elections);

    [[nodiscard]] const std::vector<Election*>& awake() const { return awake_; }  // Sorted by name.

    // These three hold between steps.
    [[nodiscard]] Time next_deadline() const { return awake_.empty() ? earliest_ : long_ago; }
    [[nodiscard]] bool leads_any() const { return leading_ > 0; }
    [[nodiscard]] bool follows_any() const { return following_ > 0; }

private:
    void count_sleeper(const Election& election);

    std::vector<Election*> awake_;
    // Of the elections that sleep:
    Time earliest_ = never;  // No deadline is earlier.
    std::size_t due_at_earliest_ = 0;
    std::size_t leading_ = 0;
    std::size_t following_ = 0;
};

}  // namespace bellwether::protocol
