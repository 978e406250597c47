// How much of a node the locks of its own host may take, so that they never crowd out services and scheduled jobs.
// docs/internals/rules.md 19.20.
//
// A lock beyond a limit is refused, and its client asks again. So such a call takes no session and no election while it
// waits, and the node needs no deadline for it.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "protocol/election/election.hpp"

namespace bellwether::protocol {

class LockLimits {
public:
    using Elections = std::map<ElectionName, Election>;

    // Returns why a call for this lock has to wait. If it need not, this returns "" and counts the call.
    [[nodiscard]] std::string admit(const SessionJoin& wish, bool is_declared, const Host& host,
                                    const Elections& elections, std::size_t free_sessions);

private:
    // A token bucket in one number: by then, all names that were begun so far have had their time.
    Time paid_at_ = long_ago;
    std::vector<ElectionName> recent_;  // The names that were locked last over HTTP, the oldest first.
};

}  // namespace bellwether::protocol
