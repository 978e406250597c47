// Which worker should lead an election next: how a voter chooses one, and how a worker reads the voters' advice.
// docs/internals/rules.md 21.8, 21.14, 21.16 and 22.4.
//
// Advice only decides when a worker asks for votes, so no safety rule depends on this file.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/election/leader.hpp"
#include "protocol/election/others.hpp"
#include "protocol/election/voter.hpp"

namespace bellwether::protocol {

// --- On a node ---

// Keeps the worker that an operator has named, and `ready` and `advised` of what the voter says. It refers to that
// state, so it is made for one call.
class Adviser {
public:
    // What it reads of the election.
    struct Facts {
        const Voter& voter;
        const Others& others;
        bool takes_sessions{};
        Token highest_claim{};
    };
    // The voter as a candidate, which may go before the workers.
    struct Own {
        Eligible eligible{};
        Rank rank{};
        Time heir_wait_until{};
    };

    Adviser(const Context& context, const Facts& facts, NamedWorker& named, WorkerRemarks& said)
        : context_(context), facts_(facts), named_(named), said_(said) {}

    // A leader has let go in favour of this life. Returns until when other candidates wait for it.
    [[nodiscard]] Time expect(Incarnation life, Duration hold);
    [[nodiscard]] Incarnation named_worker() const;  // 0 if there is none, or none any more.

    // These two need the table of workers.
    void note_ready_worker(Eligible own);  // The best one that could take over now.
    void advise(const Own& own, bool has_shown_free);

private:
    [[nodiscard]] Incarnation worker_to_advise(const Own& own) const;
    [[nodiscard]] bool keeps_workers_from_shard(Eligible own) const;
    [[nodiscard]] bool can_node_lead(Eligible own) const;  // This voter, or another one.
    [[nodiscard]] bool is_free() const { return facts_.voter.is_free() && facts_.voter.is_on_disk(context_.host); }
    [[nodiscard]] bool is_bound_to(Incarnation life) const;

    Context context_;
    Facts facts_;
    NamedWorker& named_;
    WorkerRemarks& said_;
};

[[nodiscard]] bool has_applicants(const Context& context);
// Also those that lead only as a last resort. A node that hears none of them itself only learns whether there is one.
[[nodiscard]] std::size_t ready_workers(const Context& context, const Others& others, bool takes_sessions,
                                        bool has_leader);
// The hold that the advised worker is to have, which a free voter shows. `hold_until` is that of the last leader.
[[nodiscard]] std::uint32_t hold_ms_for_worker(const WorkerRemarks& said, const NamedWorker& named, Time hold_until,
                                               Time now);

// --- On every host ---

// The highest priority of a worker that could take over, by the word of all voters that are heard; 0: there is none.
[[nodiscard]] Priority best_ready_priority(const Host& host, const Others& others, bool is_leading);

// --- On a worker ---

[[nodiscard]] bool is_advised_to_campaign(const Host& host, const Others& others);
[[nodiscard]] bool is_advised_to_let_go(const Host& host, const Others& others);  // Of a shard that it leads.
[[nodiscard]] Duration wait_for_first_voter(const Host& host,
                                            const Others& others);  // Before it campaigns for a shard.

struct AdvisedCampaign {
    Reason reason{};
    Duration hold{};
};
// The voters that advise it know of the hold, and whether an operator has named it. If none has, `reason` stays.
[[nodiscard]] AdvisedCampaign advised_campaign(const Host& host, const Others& others, Reason reason);

}  // namespace bellwether::protocol
