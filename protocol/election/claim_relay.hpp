// How all hosts learn which worker leads: a voter that supports the worker repeats its claim, and later its letting go.
// docs/internals/rules.md 21.11.
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/election/leader_view.hpp"
#include "protocol/election/others.hpp"

namespace bellwether::protocol {

struct Life;

// What a heartbeat tells of the leadership of a worker.
enum class WorkerNews : std::uint8_t { none, new_claim, same_claim, letting_go };

// Keeps what a voter says of the worker that it supports, and which life that is. It refers to that state, so it is
// made for one call.
class ClaimRelay {
public:
    ClaimRelay(WorkerRemarks& said, Incarnation& claimant) : said_(said), claimant_(claimant) {}

    // `view` is the word of this life. `shown_support` is what the voter's heartbeat shows.
    [[nodiscard]] WorkerNews hear(const Life& life, const ElectionView& view, Instance shown_support);
    void drop_if_old(Instance shown_support, Token highest_claim);

private:
    WorkerRemarks& said_;
    Incarnation& claimant_;
};

// What another voter relays, if that has changed since `before`. A worker's own claim is no news to it.
[[nodiscard]] WorkerNews relayed_news(const Host& host, const ElectionView& view, const ElectionView& before);

// By all voters that are heard. `own` is what this host relays itself, of the life `claimant`.
[[nodiscard]] KnownLeader leading_worker(const Host& host, const Others& others, const WorkerRemarks& own,
                                         Incarnation claimant, Token highest_claim);

}  // namespace bellwether::protocol
