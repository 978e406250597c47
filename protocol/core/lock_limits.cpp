#include "protocol/core/lock_limits.hpp"

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

// Each session over HTTP has a connection, and a holder needs one more to release. A listener has 2,048.
constexpr std::size_t most_lock_sessions = 1024;

constexpr const char* use_few_names = ": hash the entities onto a few names, such as order-0 to order-31";

}  // namespace

std::string too_many_new_lock_names() {
    return "the locks of this host begin at most " + std::to_string(lock_names_a_second) +
           " new names a second, after a burst of " + std::to_string(burst_of_lock_names) + use_few_names;
}

// Each limit is a share of what is free, so that a host with much other work can still take a lock.
std::string lack_of_room_for_lock(const std::map<ElectionName, Election>& elections, const ElectionName& name,
                                  std::size_t free_sessions, Duration lease) {
    std::size_t free_elections = max_elections;
    std::size_t lock_names = 0;
    std::size_t lock_sessions = 0;
    for (const auto& [each, election] : elections) {
        if (election.is_idle_for(lease)) continue;
        free_elections -= std::min<std::size_t>(free_elections, 1);
        const Sessions& sessions = election.sessions();
        if (!sessions.were_last_for_lock()) continue;
        ++lock_names;
        lock_sessions += sessions.size();
    }
    const auto known = elections.find(name);
    if (known == elections.end() && lock_names > free_elections) {
        return "the locks of this host use " + amount(lock_names, "name") +
               ", and must leave the other elections to other work" + use_few_names;
    }
    const std::size_t room = free_sessions + lock_sessions;
    const std::size_t share = std::min(room - room / 5, most_lock_sessions);
    // The calls of one name count twice, so that a busy lock leaves room for the other locks, too.
    const std::size_t of_name = known == elections.end() ? 0 : known->second.sessions().size();
    if (lock_sessions + of_name < share || lock_sessions == 0) return "";
    return amount(lock_sessions, "call") + " on this host hold a lock or wait for one, and must leave the other " +
           "sessions to other work: take locks from fewer threads or processes at once";
}

}  // namespace bellwether::protocol
