// How all hosts learn which worker leads. Workers are hosts that may lead but have no vote, and only voters hear them.
// So a voter that supports a worker repeats its claim ("I lead"), and later its letting go (step-down). A life is one
// incarnation of a worker (docs/internals/rules.md, 21.11).
#pragma once

#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/election/leader_view.hpp"
#include "protocol/election/others.hpp"

namespace bellwether::protocol {

struct Life;

// What a heartbeat newly tells about the leadership of a worker.
enum class WorkerNews : std::uint8_t { none, new_claim, same_claim, letting_go };

// Updates what a voter relays about the worker that it supports (`said`), and which life that is (`claimant`). It only
// refers to the election's state, so make one for each call, and do not keep it.
class ClaimRelay {
public:
    ClaimRelay(WorkerRemarks& said, Incarnation& claimant) : said_(said), claimant_(claimant) {}

    // Reads a worker's heartbeat, of which `view` is the part about this election. A claim is relayed only if the
    // worker is `shown_support`, the one that this voter's own heartbeat shows as supported.
    [[nodiscard]] WorkerNews hear(const Life& life, const ElectionView& view, Instance shown_support);
    void drop_if_old(Instance shown_support, Token highest_claim);

private:
    WorkerRemarks& said_;
    Incarnation& claimant_;
};

// What is new in another voter's relay, compared with that voter's previous heartbeat `before`. For a worker, the relay
// of its own claim is no news.
[[nodiscard]] WorkerNews relayed_news(const Host& host, const ElectionView& view, const ElectionView& before);

// The worker that leads, by the relays of all voters that this host hears; empty if none leads. `own` is what this host
// itself relays, about the life `claimant`.
[[nodiscard]] KnownLeader leading_worker(const Host& host, const Others& others, const WorkerRemarks& own,
                                         Incarnation claimant, Token highest_claim);

}  // namespace bellwether::protocol
