// Files that name other voters: edited now and then, and copied to each host at another moment.
#include <algorithm>
#include <bit>

#include "tests/virtual/sim/planner.hpp"

namespace bellwether::sim {

using namespace protocol;

void Planner::draw_members() {
    const std::uint64_t edits = dice_.between(1, 4);
    const Duration span = quiet_at_.time_since_epoch();
    std::uint32_t voters = 0;
    for (std::uint64_t edit = 0; edit < edits; ++edit) {
        const std::uint64_t count = dice_.between(1, std::min<std::uint64_t>(nodes_, 5));
        const auto may_lead = [&] {
            return std::ranges::any_of(plan_.nodes, [&](const NodePlan& node) {
                return ((voters >> node.setup.self.value) & 1U) != 0 && node.setup.own().priority.value > 0;
            });
        };
        for (voters = 0; static_cast<unsigned>(std::popcount(voters)) < count || !may_lead();) {
            voters |= 1U << dice_.between(1, nodes_);
        }
        const TrueTime at = TrueTime{} + span * static_cast<std::int64_t>(edit) / static_cast<std::int64_t>(edits);
        const bool is_last = edit + 1 == edits;
        for (std::uint16_t id = 1; id <= nodes_; ++id) {
            if (!is_last && dice_.once_in(8)) continue;  // It is forgotten on that host.
            Fault fault;
            fault.kind = FaultKind::new_voters;
            fault.at = at + dice_.between(Duration{}, dice_.once_in(2) ? span / 8 : Duration{5ms});
            fault.a = {id};
            fault.mask = voters;
            add(fault);
        }
    }
    allow_for_steps();
}

// The mesh grows. The new hosts have the new file from the start; each old one gets it at another moment.
void Planner::draw_strangers() {
    const std::uint32_t all = (2U << nodes_) - 2;
    for (NodePlan& node : plan_.nodes) {
        node.setup.first_boot = FirstBoot::all;
        if (node.setup.own().voter) {
            node.setup.members.resize(voters_);
            const TrueTime at = TrueTime{} + dice_.between(Duration{}, quiet_at_.time_since_epoch() * 3 / 4);
            add({.at = at, .kind = FaultKind::new_voters, .a = node.setup.self, .mask = all});
        } else {
            node.has_new_disk = true;
            for (Member& member : node.setup.members) member.voter = true;
        }
    }
    allow_for_steps();
}

// Each step waits for the longest lease and an election, and there are at most ten.
void Planner::allow_for_steps() {
    plan_.expectation.leader_within += 5s;
    plan_.expectation.steady_after = plan_.expectation.steady_after.value_or(Duration{}) + 6s;
    plan_.expectation.terms_at_most += 20;
}

}  // namespace bellwether::sim
