// What must be on disk, and nothing else. docs/internals/protocol.md, "The voter and its disk".
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/peers/quorum.hpp"

namespace bellwether::protocol {

// The version of the file on disk. A daemon refuses the state that a newer one wrote.
inline constexpr std::int64_t state_version = 1;

struct ElectionRecord {
    ElectionName name{};
    Term term{};
    Instance vote{};  // Empty: the vote of this term is spent, and not for a named node.
    friend bool operator==(const ElectionRecord&, const ElectionRecord&) = default;
};

// The whole durable state of a node. It is small, so a write is always of all of it, and a newer one makes every
// older one needless; a store may write only what differs from the last.
struct Durable {
    Incarnation incarnation{};
    Membership membership{};
    Duration largest_promise{};  // The own D, or a longer one of the last life while its promises may run.
    Term floor{};                // The highest term of any election this node has forgotten.
    bool new_state{};            // Created here or found to be a copy: it may have forgotten votes.
    std::vector<ElectionRecord> elections{};  // Sorted by name.
    bool drained{};  // Until an operator ends it.
    friend bool operator==(const Durable&, const Durable&) = default;

    // No term up to this one is voted in any more: tokens of it are known somewhere, though not here.
    void raise_terms(Term to) {
        floor = std::max(floor, to);
        for (ElectionRecord& election : elections) {
            if (election.term < to) election = {.name = election.name, .term = to, .vote = {}};
        }
    }
};

// The last token of each election that an earlier life has seen, as far as its history tells. Safety does not need
// them.
using LastTokens = std::map<ElectionName, Token>;
// Of how many shards each election was one, by the same history. So a set is known before a host runs it again.
using LastCounts = std::map<ElectionName, std::uint16_t>;

// The number of the next life, above the last one's: the time of day in microseconds, with its last ten bits random, so
// that two copies of one disk differ. Where the time of day is no later than the last life's, only chance tells it from
// other lives that this disk does not know: 32 bits of it.
[[nodiscard]] Incarnation next_incarnation(Incarnation last, std::uint64_t time_of_day_us, std::uint64_t random);

}  // namespace bellwether::protocol
