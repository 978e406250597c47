// One campaign of this node: its votes, and the lease that comes with them. docs/internals/protocol.md 7.5 to 7.9.
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/peers/lease.hpp"

namespace bellwether::protocol {

enum class CampaignEnd : std::uint8_t {
    none,  // It goes on.
    won,
    copied,  // This state turned out to be a copy: its own vote may contradict one that it has forgotten.
    unmanned,  // The last session for which it stood has ended, or another count of shards goes first.
    leaves,  // Its node is shutting down.
    refused,
    late,
};

struct Candidate {
    Term term{};
    Lease lease;
    std::uint64_t request{};
    std::uint64_t write{};  // The write of its own vote.
    bool own_vote_counted{};
    Time deadline{};
    Tally tally{};
    bool is_heir{};
    Reason reason{};  // What it will say if it wins.
    Duration hold{};  // For which no node shall preempt it.
    std::uint16_t shards{};  // The count for which it has asked.

    // If the vote is on disk by the deadline. From then on the other voters have `timeout` to answer.
    void count_own_vote(const Context& context, Duration timeout);
    void count(const Context& context, const VoteReply& reply);
    // A heartbeat of a voter whose vote still counts supports this node, and echoes what it had said.
    void count_support(const Heartbeat& news, const ElectionView& view, Sent echo, Duration worth);
    [[nodiscard]] CampaignEnd end(const Host& host, bool is_manned) const;
};

}  // namespace bellwether::protocol
