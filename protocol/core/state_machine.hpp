// The elections of a node as one value: events with the time in them go in, actions come out. It has no clock, socket,
// file, thread, dice or logger, so a simulator, a test and the daemon run the same lines.
#pragma once

#include <memory>
#include <vector>

#include "protocol/status/status.hpp"
#include "protocol/step/action.hpp"
#include "protocol/step/durable.hpp"
#include "protocol/step/event.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::protocol {

class Node;
class DaemonStop;
struct ListedWorker;

class StateMachine {
public:
    // `stored` is what is on disk at this moment: this life's incarnation is already in it, and where the state did
    // not exist before, `new_state`. `now` is when the lock on the state was taken: the quarantine runs from it.
    StateMachine(const Setup& setup, const Durable& stored, Time now, LastTokens last_tokens = {},
                 const LastCounts& last_counts = {});
    ~StateMachine();
    StateMachine(StateMachine&&) noexcept;
    StateMachine& operator=(StateMachine&&) noexcept;
    // A copy goes on by itself, so that a test can look at several futures.
    StateMachine(const StateMachine& other);
    StateMachine& operator=(const StateMachine&) = delete;

    // Pure: the same calls give the same actions, in the order in which they are to be performed. `now` never goes
    // back. Costs microseconds, never blocks, never throws on what a peer sends. The actions are valid until the
    // next call, and may be moved away.
    [[nodiscard]] Actions& step(Time now, const Event& event);

    // The latest moment at which step(now, Deadline{}) must be called.
    [[nodiscard]] Time next_deadline() const;

    [[nodiscard]] Status status(Time now) const;
    // Only the node, its peers, this election and `default`. It is cheap however many elections there are.
    [[nodiscard]] Status brief_status(Time now, const ElectionName& election) const;
    // Only what tells whether this host is ready, also for each service and set. Shards that run are left out.
    [[nodiscard]] Status status_for_probes(Time now) const;
    [[nodiscard]] const DaemonStop& stop() const;
    // What it leads since the last step.
    [[nodiscard]] std::vector<Held> held() const;
    // The paused names in which this voter supports no leader, and will support none.
    [[nodiscard]] std::vector<ElectionName> stopped_by_pauses() const;
    [[nodiscard]] std::vector<UnconfirmedOwner> unconfirmed_owners() const;  // Of all paused work.
    // All that this voter hears, by name: listing.hpp.
    [[nodiscard]] std::vector<ListedWorker> workers(Time now) const;

private:
    std::unique_ptr<Node> node_;

    friend struct Inspector;  // Sees every member of a node and its parts: the explorer tells states apart by them.
};

}  // namespace bellwether::protocol
