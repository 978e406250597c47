// Evaluates a history: how often the leader changed, how long there was none, whether there were ever two at once, and
// whether tokens only grew.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "tools/observer/history.hpp"

namespace bellwether::chaos {

// The time from the last moment at which a process could believe in the old leader to the first announcement of the new
// one.
struct Gap {
    Believed before;
    Believed after;
    protocol::Duration length{};
    // The observer did not run when the gap began or ended, so its length is inexact.
    bool observer_late{};
    std::optional<Mark> cause;  // The fault that ended the old leadership. It makes this change a failover.
    bool is_inexact{};  // Like observer_late, for since_start().

    // Each figure for people counts from here. A leader that was killed leads no more, whatever its deadline says.
    [[nodiscard]] protocol::Time start() const { return cause ? cause->at : after.begin - length; }
    [[nodiscard]] protocol::Duration since_start() const { return after.begin - start(); }

    // True if the same leader goes on after its deadline had passed for a while.
    [[nodiscard]] bool is_lapse() const { return before.token == after.token && before.node == after.node; }
    [[nodiscard]] bool is_preemption() const {
        return !cause && before.node != after.node && after.reason == protocol::Reason::preempted;
    }
};

// A leader was silenced, and another node took over.
struct Takeover {
    Mark mark;
    Believed after;
    protocol::Duration until_leader{};  // From the mark to the new leader's first announcement.
    // From the mark to the first announcement by another node that names the new leader.
    std::optional<protocol::Duration> until_first_told;
    // From the mark to the last of the other nodes' first announcements that name the new leader.
    std::optional<protocol::Duration> until_all_told;
    bool observer_late{};
};

struct Overlap {
    Believed first;
    Believed second;
    protocol::Duration length{};
};

// A leadership with a token that is not higher than all earlier ones.
struct TokenFault {
    Believed believed;
    protocol::Token highest_before{};
};

struct ElectionReport {
    protocol::ElectionName election;
    std::vector<Believed> believed;
    std::size_t changes{};  // Changes of leadership. A node that leads again with a new token counts.
    std::vector<Gap> gaps;
    std::vector<Mark> faults;  // Those that hit the leader.
    std::optional<Mark> final_fault;  // No node has led since this one.
    std::vector<Takeover> takeovers;
    // All marks that silenced a node: takeovers, unanswered ones, and those of nodes that did not lead.
    std::size_t silenced{};
    std::vector<Mark> unanswered;  // A leader was silenced, and no other node took over.
    std::vector<Overlap> overlaps;
    std::vector<TokenFault> token_faults;
    bool has_unheard_leader{};  // Then its changes, gaps and faults are counted wrongly.

    [[nodiscard]] std::size_t silenced_followers() const { return silenced - takeovers.size() - unanswered.size(); }
};

struct Report {
    std::vector<ElectionReport> elections;  // Sorted by name.
    [[nodiscard]] bool is_safe() const;  // True if there were never two leaders at once, and tokens only grew.
};

[[nodiscard]] Report make_report(const History& history);

// The gaps between these leaders, who have followed each other in one election.
[[nodiscard]] std::vector<Gap> gaps_of(std::vector<Believed> leaders, const History& history);

struct Spread {
    std::size_t count{};
    protocol::Duration median{};
    protocol::Duration max{};
};
// Returns nothing for an empty list. The median of an even number of values is the upper one.
[[nodiscard]] std::optional<Spread> spread_of(std::vector<protocol::Duration> lengths);

}  // namespace bellwether::chaos
