// What must hold of a set of shards, as seen from outside by its processes and on the wires (docs/internals/rules.md,
// section 20). The counts are those of the processes: what a node remarks about them is not believed here.
//
//   S15  No work begins beside work under another count. If both have begun, the host of the higher count tells its
//        work to stop once it hears the lower one.
//   L10  At rest each shard of one count has an owner, no other count is worked, and the shares are even.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/virtual/checker/invariants.hpp"

namespace bellwether::protocol {

class Sets {
public:
    // What a session works on.
    struct Piece {
        Instance host;
        ElectionName election;
        std::uint16_t count{};  // 0: the whole, without shards.
        const LocalClock* clock{};  // Of the host. It outlives the checker's use of it.
        NodeId number{};  // Of the host, in the plan. That of a node is its id.
    };
    struct Owners {
        std::optional<std::uint16_t> count;  // Nothing unless one count has all its owners, and no rival.
        std::vector<NodeId> hosts;  // The number of one for each piece.
    };
    struct Goal {
        TrueTime since{};
        Duration owners_within{};
        TrueTime even_from = end_of_time;
        std::vector<NodeId> sharing{};
        std::size_t most_apart{};  // The largest share from the smallest.
    };

    explicit Sets(Invariants::Report report) : report_{std::move(report)} {}

    // Off where a run breaks the bound on clock rates. S15 needs it, as S2 does.
    bool clocks_are_in_bounds = true;

    void granted(TrueTime now, SessionId session, const Piece& piece, const session::Granted& told);
    void extended(TrueTime now, SessionId session, Time valid_until);
    void revoked(SessionId session);
    void stopped(SessionId session) { works_.erase(session); }
    // A node that knows shards gets this heartbeat, or sends it.
    void heard(TrueTime now, const Instance& by, const Heartbeat& heartbeat);

    // Now and then, while the goal holds.
    void look(TrueTime now, const Goal& goal);

    [[nodiscard]] Owners owners(TrueTime now) const;
    [[nodiscard]] std::string all_work() const;
    [[nodiscard]] std::uint64_t grants() const { return grants_; }
    [[nodiscard]] std::uint64_t changes_of_count() const { return changes_of_count_; }
    [[nodiscard]] bool has_judged_shares() const { return has_judged_shares_; }

private:
    // A host has heard the claim for a work without a gap.
    struct Known {
        TrueTime since{};
        Time until = long_ago;  // A lease after the newest claim was sent, by the clock of its sender.
    };
    struct Work {
        Piece piece;
        TrueTime since{};
        Time granted_at{};
        Time valid_until{};
        Duration lease{};  // Of its host.
        bool is_revoked{};
        std::map<Instance, Known> known_to{};

        [[nodiscard]] bool goes_on(TrueTime now) const { return piece.clock->when(valid_until) > now; }
        [[nodiscard]] std::optional<TrueTime> known_since(TrueTime now, const Instance& to) const;
    };

    void look_at_shares(const Goal& goal);

    Invariants::Report report_;
    std::map<SessionId, Work> works_;
    std::optional<std::uint16_t> last_count_;
    std::uint64_t grants_ = 0;
    std::uint64_t changes_of_count_ = 0;
    TrueTime complete_at_{};  // The last look at which each shard had an owner.
    bool has_judged_shares_ = false;
};

}  // namespace bellwether::protocol
