#include "protocol/core/lock_limits.hpp"

#include <algorithm>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

// Each name stays in all heartbeats for a lease after its release, and each change publishes all names. With a lease of
// 18 s, a mesh bears 30 new names a second, but not 75.
constexpr int lock_names_a_second = 8;
constexpr Duration time_for_a_lock_name = Duration{1s} / lock_names_a_second;
// Hundreds of names that are used in turn cost as much as new ones. So only this many stay free of the limit. A program
// may begin them all in one burst.
constexpr int few_lock_names = 64;
// Each session over HTTP has a connection, and a holder needs one more to release. A listener has 2,048.
constexpr std::size_t most_lock_sessions = 1024;

constexpr const char* use_few_names = ": hash the entities onto a few names, such as order-0 to order-31";

// Each of these two limits is a share of what is free, so that a host with much other work can still take a lock. Inner
// locks get a tenth more. Otherwise the outer locks could fill the share, and none of them would ever end.
std::string lack_of_elections(const LockLimits::Elections& elections, const SessionJoin& wish, Duration lease) {
    std::size_t free_elections = max_elections;
    std::size_t lock_names = 0;
    for (const auto& [name, election] : elections) {
        if (election.is_idle_for(lease)) continue;
        free_elections -= std::min<std::size_t>(free_elections, 1);
        if (election.sessions().were_last_for_lock()) ++lock_names;
    }
    const std::size_t room = free_elections + lock_names;
    if (lock_names <= room / 2 + (wish.is_inner ? room / 10 : 0)) return "";
    return "the locks of this host use " + amount(lock_names, "name") +
           ", and must leave the other elections to other work" + use_few_names;
}

std::string lack_of_sessions(const LockLimits::Elections& elections, const SessionJoin& wish,
                             std::size_t free_sessions) {
    // Commands that hold a lock may each take a second one. If the holders could fill the share, none would ever end.
    const bool counts_holders = wish.is_of_package;
    std::size_t calls = 0;
    std::size_t of_name = 0;
    for (const auto& [name, election] : elections) {
        const Sessions& sessions = election.sessions();
        const std::size_t counted = sessions.size() - (!counts_holders && sessions.holder() != nullptr ? 1U : 0U);
        if (sessions.were_last_for_lock()) calls += counted;
        if (name == wish.election) of_name = counted;
    }
    const std::size_t room = free_sessions + calls;
    const std::size_t share = std::min(room - room / 5, most_lock_sessions);
    // The calls of one name count twice, so that a busy lock leaves room for the other locks, too. That does not hold
    // against an inner call, because a drain may keep the others of its name waiting until it has ended.
    const bool has_room = wish.is_inner ? calls < share + share / 8 : calls + of_name < share;
    if (has_room || calls == 0) return "";
    return amount(calls, "call") + " on this host " +
           (counts_holders ? "hold a lock or wait for one" : "wait for a lock") +
           ", and must leave the other sessions to other work: take locks from fewer threads or processes at once";
}

}  // namespace

std::string LockLimits::admit(const SessionJoin& wish, bool is_declared, const Host& host, const Elections& elections,
                              std::size_t free_sessions) {
    // Only a program with a package is likely to take a lock for each order or user. A refused script would skip its
    // work, and the file declares only a fixed number of names.
    if (!wish.is_of_package || is_declared) return lack_of_sessions(elections, wish, free_sessions);

    const bool is_known = elections.contains(wish.election);
    const bool is_new = !is_known || !std::ranges::contains(recent_, wish.election);
    if (is_new && paid_at_ > host.now + (few_lock_names - 1) * time_for_a_lock_name) {
        return "the locks of the packages on this host begin at most " + std::to_string(lock_names_a_second) +
               " new names a second, after a burst of " + std::to_string(few_lock_names) + use_few_names;
    }
    if (std::string lack = is_known ? "" : lack_of_elections(elections, wish, host.params().lease); !lack.empty())
        return lack;
    if (std::string lack = lack_of_sessions(elections, wish, free_sessions); !lack.empty()) return lack;
    if (is_new) paid_at_ = std::max(paid_at_, host.now) + time_for_a_lock_name;
    std::erase(recent_, wish.election);
    if (recent_.size() == few_lock_names) recent_.erase(recent_.begin());
    recent_.push_back(wish.election);
    return "";
}

}  // namespace bellwether::protocol
