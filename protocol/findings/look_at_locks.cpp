// Holders of locks that wait for each other.

#include <string>
#include <vector>

#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"

namespace bellwether::protocol {

void look_at_circles(Findings& found, const Status& status) {
    for (const LockCircle& circle : status.lock_circles) {
        std::vector<std::string> locks;
        locks.reserve(circle.holders.size());
        for (const LockHolder& holder : circle.holders) locks.push_back('"' + holder.lock.str() + '"');
        const LockHolder& first = circle.holders.front();
        add_to(found,
               {"possible_deadlock", "there may be a deadlock of " + joined_up_to(8, locks) + ": " + text(circle),
                "unless one of these calls will end by itself, end " + process_text(first.pid) + " on " + first.host +
                    ", which cuts its work short. From then on, " + rule_against_deadlocks});
    }
}

}  // namespace bellwether::protocol
