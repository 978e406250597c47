// Which worker should lead an election next: how a voter chooses one, and how a worker reads the voters' advice.
// Workers are hosts that may lead but have no vote, and they do not hear each other. A life is one incarnation of a
// worker. A hold is a time in which no node preempts the leader.
//
// Advice only decides when a worker asks for votes, so no safety rule depends on this file (docs/internals/rules.md,
// 21.8, 21.14, 21.16 and 22.4).
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/election/context.hpp"
#include "protocol/election/leader.hpp"
#include "protocol/election/others.hpp"
#include "protocol/election/voter.hpp"

namespace bellwether::protocol {

// --- On a node ---

// Updates the worker that an operator has named (`named`), and the fields `ready` and `advised` of this voter's
// heartbeat (`said`). It only refers to the election's state, so make one for each call, and do not keep it.
class Adviser {
public:
    // The parts of the election that the adviser reads and never changes.
    struct Facts {
        const Voter& voter;
        const Others& others;
        bool takes_sessions{};
        Token highest_claim{};
    };
    // This voter's own standing as a candidate. If it is eligible and outranks the best worker, it advises none.
    struct Own {
        Eligible eligible{};
        Rank rank{};
        Time heir_wait_until{};
    };

    Adviser(const Context& context, const Facts& facts, NamedWorker& named, WorkerRemarks& said)
        : context_(context), facts_(facts), named_(named), said_(said) {}

    // Notes that a leader has stepped down in favour of the worker `life`. Returns until when the other candidates wait
    // for that worker.
    [[nodiscard]] Time expect(Incarnation life, Duration hold);
    // The worker that an operator has named as the next leader; 0 if there is none, its time is up, or it cannot lead.
    [[nodiscard]] Incarnation named_worker() const;

    // Call the next two only on a host that has a table of workers (`Host::reception`).
    void note_ready_worker(Eligible own);  // Sets `ready` to the priority of the best worker that could take over now.
    void advise(const Own& own, bool has_shown_free);

private:
    [[nodiscard]] Incarnation worker_to_advise(const Own& own) const;
    [[nodiscard]] bool keeps_workers_out(Eligible own) const;
    // Whether this voter or another node could lead in place of a worker.
    [[nodiscard]] bool can_node_lead(Eligible own) const;
    [[nodiscard]] bool is_free() const { return facts_.voter.is_free() && facts_.voter.is_on_disk(context_.host); }
    [[nodiscard]] bool is_bound_to(Incarnation life) const;

    Context context_;
    Facts facts_;
    NamedWorker& named_;
    WorkerRemarks& said_;
};

[[nodiscard]] bool has_applicants(const Context& context);
// For the status: how many workers wait to lead, including those that would lead only if no other host did. A node that
// hears no worker itself only learns whether there is one, and counts 1 or 0.
[[nodiscard]] std::size_t ready_workers(const Context& context, const Others& others, bool takes_sessions,
                                        bool has_leader);
// The hold that a voter shows to the worker that it advises, so that the worker inherits the hold when it wins.
// `hold_until` is the end of the last leader's hold (21.17).
[[nodiscard]] std::uint32_t hold_ms_for_worker(const WorkerRemarks& said, const NamedWorker& named, Time hold_until,
                                               Time now);

// --- On every host ---

// The highest priority of a worker that could take over, according to the voters that this host hears; 0: there is
// none.
[[nodiscard]] Priority best_ready_priority(const Host& host, const Others& others, bool is_leading);

// --- On a worker ---

[[nodiscard]] bool is_advised_to_campaign(const Host& host, const Others& others);
// Whether this worker should give the shard (one part of split work) that it leads to another worker.
[[nodiscard]] bool is_advised_to_let_go(const Host& host, const Others& others);
// How long this worker waits for the advice of the first voter, before it campaigns for a shard.
[[nodiscard]] Duration wait_for_first_voter(const Host& host, const Others& others);

struct AdvisedCampaign {
    Reason reason{};
    Duration hold{};
};
// The reason and the hold for this worker's campaign, from the voters that advise it. The reason is `reason`, unless an
// operator has named this worker as the successor.
[[nodiscard]] AdvisedCampaign advised_campaign(const Host& host, const Others& others, Reason reason);

}  // namespace bellwether::protocol
