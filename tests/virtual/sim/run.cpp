#include "tests/virtual/sim/run.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace bellwether::sim {

namespace {

// A story may end in another way than "nothing is broken", and says so.
std::optional<Violation> judged(const Plan& plan, std::optional<Violation> violation,
                                const std::vector<Plan::Saying>& unheard) {
    const Duration end = plan.end.time_since_epoch();
    if (!plan.breaks.empty()) {
        if (!violation)
            return Violation{not_as_told, "the story says that it breaks " + plan.breaks + "; it held", end};
        if (violation->number == plan.breaks) violation.reset();
    }
    if (violation || unheard.empty()) return violation;
    return Violation{not_as_told, "nothing that was told has the words \"" + unheard.front().words + "\"", end};
}

}  // namespace

Outcome run(const Options& options, const Teller& teller, Digest digest) {
    const Plan plan = make_plan(options);
    std::vector<Plan::Saying> unheard = plan.sayings;
    Teller listener = teller;
    if (!unheard.empty()) {
        listener = [&](TrueTime when, NodeId node, const std::string& line, bool notable) {
            std::erase_if(unheard, [&](const Plan::Saying& saying) {
                return when >= saying.since && line.contains(saying.words);
            });
            if (teller) teller(when, node, line, notable);
        };
    }
    World world{plan, std::move(listener), std::move(digest)};
    Outcome outcome = world.run();
    outcome.violation = judged(plan, std::move(outcome.violation), unheard);
    return outcome;
}

}  // namespace bellwether::sim
