#include "tests/virtual/sim/plan_locks.hpp"

#include <algorithm>
#include <string>

#include "tests/virtual/sim/random.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

constexpr const char* prefix_of_locks = "lock";
constexpr std::uint64_t stream_of_locks = 700;
constexpr std::uint64_t scripts_with_locks = 12;

// A script takes one lock a few times in a row. A call that has not got the lock by its end gives up.
void add_script(Plan& plan, Random& dice, const ElectionName& lock, Duration at) {
    const NodeId host{static_cast<std::uint16_t>(dice.between(1, plan.hosts()))};
    const Params& params = plan.nodes.front().setup.params;
    for (std::uint64_t calls = dice.between(1, 4); calls > 0; --calls) {
        const Duration lives = dice.between(1ms, 2 * (dice.once_in(3) ? params.lease : params.heartbeat));
        if (TrueTime{} + at + lives >= plan.expectation.since) return;
        plan.processes.push_back({.node = host,
                                  .election = lock,
                                  .starts_after = at,
                                  .lives = lives,
                                  .dies = dice.once_in(6),
                                  .is_lock = true});
        at += lives + dice.between(Duration{}, 10ms);
    }
}

// The news of a wait comes later than a wait needs to count.
void add_slow_links(Plan& plan, Random& dice, Duration span) {
    for (int links = 0; links < 2; ++links) {
        const Duration delay = dice.between(5s, 15s);
        const auto a = static_cast<std::uint16_t>(dice.between(1, plan.hosts()));
        const auto b = static_cast<std::uint16_t>(dice.between(1, plan.nodes.size()));
        if (a == b || span < 3 * delay) continue;
        const Duration at = dice.between(Duration{}, delay);
        plan.faults.push_back({.at = TrueTime{} + at,
                               .lasts = span - at - 2 * delay,
                               .kind = FaultKind::slow_link,
                               .a{a},
                               .b{b},
                               .amount = delay});
    }
    plan.sort_faults();
}

}  // namespace

void add_locks(Plan& plan) {
    // The processes of a machine that goes back to its snapshot would have to go back with it.
    if (std::ranges::count(plan.faults, FaultKind::revert, &Fault::kind) > 0) return;
    Random dice = Random::stream(plan.options.seed, stream_of_locks);
    const Duration span = std::min(plan.expectation.since, plan.end).time_since_epoch();
    // What a story expects, it expects of its own processes alone.
    plan.has_lock_takers = !plan.options.story && plan.options.mix != Mix::stories;
    // So locks also share an election with other work, which must have a leader in the end.
    for (ProcessPlan& process : plan.processes) {
        process.is_lock = process.lives && process.starts_after + *process.lives < span && !dice.once_in(4);
    }
    for (std::uint64_t script = 0; script < scripts_with_locks; ++script) {
        const auto lock = drawn_lock(std::to_string(dice.below(script + 1)));
        // Half of the scripts begin with a fault, when the last heartbeats are most likely to be out of date.
        const bool meets_fault = !plan.faults.empty() && dice.once_in(2);
        const Duration at =
            meets_fault ? dice.one_of(plan.faults).at.time_since_epoch() : dice.between(Duration{}, span);
        for (std::uint64_t rivals = dice.between(1, 3); rivals > 0; --rivals) {
            add_script(plan, dice, lock, at + dice.between(Duration{}, 5ms));
        }
    }
    if (plan.options.has_circles && plan.has_lock_takers) add_slow_links(plan, dice, span);
}

ElectionName drawn_lock(const std::string& suffix) { return ElectionName::parse(prefix_of_locks + suffix).value(); }

bool is_planned_step(Reason reason) {
    return reason == Reason::drain || reason == Reason::stepdown || reason == Reason::transfer ||
           reason == Reason::preempted;
}

bool is_drawn_lock(const ElectionName& election) { return election.view().starts_with(prefix_of_locks); }

}  // namespace bellwether::sim
