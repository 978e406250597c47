#include "protocol/core/lock_limits.hpp"

#include <algorithm>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

// Each name stays in all heartbeats for a lease after its release, and each change publishes all names. With a lease of
// 18 s, a mesh bears 30 new names a second, but not 75.
constexpr int burst_of_lock_names = 20;
constexpr int lock_names_a_second = 8;
constexpr Duration time_for_a_lock_name = Duration{1s} / lock_names_a_second;
// Hundreds of names that are used in turn cost as much as new ones. So only this many stay free of the limit.
constexpr std::size_t most_recent_lock_names = 64;
// Each session over HTTP has a connection, and a holder needs one more to release. A listener has 2,048.
constexpr std::size_t most_lock_sessions = 1024;

constexpr const char* use_few_names = ": hash the entities onto a few names, such as order-0 to order-31";

// Each limit is a share of what is free, so that a host with much other work can still take a lock.
std::string lack_of_room(const LockLimits::Elections& elections, const ElectionName& name, std::size_t free_sessions,
                         Duration lease) {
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

}  // namespace

std::string LockLimits::admit(const ElectionName& name, const Host& host, const Elections& elections,
                              std::size_t free_sessions) {
    const bool is_new = !elections.contains(name) || std::ranges::count(recent_, name) == 0;
    if (is_new && paid_at_ > host.now + (burst_of_lock_names - 1) * time_for_a_lock_name) {
        return "the locks of this host begin at most " + std::to_string(lock_names_a_second) +
               " new names a second, after a burst of " + std::to_string(burst_of_lock_names) + use_few_names;
    }
    if (std::string lack = lack_of_room(elections, name, free_sessions, host.params().lease); !lack.empty())
        return lack;
    if (is_new) paid_at_ = std::max(paid_at_, host.now) + time_for_a_lock_name;
    std::erase(recent_, name);
    if (recent_.size() == most_recent_lock_names) recent_.erase(recent_.begin());
    recent_.push_back(name);
    return "";
}

}  // namespace bellwether::protocol
