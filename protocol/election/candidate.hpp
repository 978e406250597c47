// One campaign of this node: its votes, and the lease that comes with them. The lease is the time for which a majority
// has promised to support no other node. docs/internals/protocol.md has the rules (7.5 to 7.9).
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/peers/lease.hpp"

namespace bellwether::protocol {

enum class CampaignEnd : std::uint8_t {
    none,  // The campaign goes on.
    won,
    // The node's disk turned out to be a clone or a restored backup, so its own vote may contradict a forgotten
    // one (6.2).
    copied,
    // The host has no candidate any more: no local process wants to lead, or the same work is led with another number
    // of shards.
    unmanned,
    leaves,  // The node is shutting down.
    refused,  // Too few voters are left that could still grant their vote.
    late,  // The node's own write or the votes of a majority have not come by the deadline (7.9).
};

struct Candidate {
    Term term{};
    Lease lease;
    std::uint64_t request{};  // The number of the vote request, which the replies repeat.
    std::uint64_t write{};  // The number of the disk write that stores the candidate's own vote.
    bool own_vote_counted{};
    // When the candidate gives up: first the limit for its own write, and then that for the votes of the others (7.9).
    Time deadline{};
    Tally tally{};
    bool is_heir{};  // The last leader has chosen this node as its successor.
    Reason reason{};  // The reason for the change of leader that this node announces if it wins.
    Duration hold{};  // After a win, no node of a higher priority takes the leadership from this one for this long.
    std::uint16_t shards{};  // Into how many shards the work is split, as the vote request says; 0: it is not split.
    Time last_step_until = long_ago;  // By the grants so far, a step of a lost leader may run until then (17.20).

    // Counts the candidate's own vote if it is on disk by the deadline. The other voters then get `timeout` to answer.
    void count_own_vote(const Context& context, Duration timeout);
    void count(const Context& context, const VoteReply& reply);  // Tallies a reply. A grant also adds to the lease.
    // Extends the lease by a voter's heartbeat, if that heartbeat shows a vote in this term. `echo` is the time at
    // which this node sent the message that the voter acknowledges, and the promise counts for `worth` from then. The
    // caller has checked that the voter supports this node, and that its vote has not run out (9.2).
    void count_support(const Heartbeat& news, const ElectionView& view, Sent echo, Duration worth);
    // Whether the campaign is over now, and how. `is_manned` is false in the cases of `CampaignEnd::unmanned`.
    [[nodiscard]] CampaignEnd end(const Host& host, bool is_manned, bool has_to_leave) const;
};

}  // namespace bellwether::protocol
