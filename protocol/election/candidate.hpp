// One campaign of this node: its votes, and the lease that comes with them. docs/internals/protocol.md 7.5 to 7.9.
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/peers/lease.hpp"

namespace bellwether::protocol {

enum class CampaignEnd : std::uint8_t {
    none,  // The campaign goes on.
    won,
    copied,  // The node's state turned out to be a copy, so its own vote may contradict a forgotten one (6.2).
    unmanned,  // No local process wants to lead any more, or the name is led with another count of shards.
    leaves,  // The node is shutting down.
    refused,  // Too few voters are left that could still grant their vote.
    late,  // The deadline has passed (7.9).
};

struct Candidate {
    Term term{};
    Lease lease;
    std::uint64_t request{};  // The number of the vote request, which the replies repeat.
    std::uint64_t write{};  // The number of the write that stores the candidate's own vote.
    bool own_vote_counted{};
    Time deadline{};  // First for that write, and then for the votes of the others (7.9).
    Tally tally{};
    bool is_heir{};  // The last leader has chosen this node as its successor.
    Reason reason{};  // The reason for the change of leader that this node announces if it wins.
    Duration hold{};  // After a win, no node preempts this one for this long.
    std::uint16_t shards{};  // The size of the set of shards, as the vote request names it; 0: this is no shard.

    // Counts the own vote if it has reached the disk by the deadline. The other voters then get `timeout` to answer.
    void count_own_vote(const Context& context, Duration timeout);
    void count(const Context& context, const VoteReply& reply);  // Tallies a reply. A grant also adds to the lease.
    // Extends the lease by the ack in a voter's heartbeat, if that heartbeat shows a vote in this term (9.2). The
    // caller has checked that the voter supports this node, and that its vote has not run out.
    void count_support(const Heartbeat& news, const ElectionView& view, Sent echo, Duration worth);
    // Whether the campaign is over now, and how. `is_manned` is false in the cases of `CampaignEnd::unmanned`.
    [[nodiscard]] CampaignEnd end(const Host& host, bool is_manned) const;
};

}  // namespace bellwether::protocol
