#include "tests/virtual/guards/guards.hpp"

#include "tests/virtual/guards/new_state.hpp"

namespace bellwether::guards {

using namespace protocol;

// Of a worker, only the terms of its campaigns are checked, because the voters' answers leave out what it knows.
std::string_view Guards::check(Time now, const Event& event, const Core::Effects& effects) {
    life_.take(now, event);
    Step step{life_, event};
    if (life_.is_voter) {
        leases_.begin(step);
        lists_.begin(step);
    }
    for (const Core::Effect& effect : effects) {
        const auto* action = std::get_if<Action>(&effect);
        if (action == nullptr) continue;
        votes_.check(step, *action);
        if (life_.is_voter) {
            leases_.check(step, *action);
            lists_.check(step, *action);
            if (const auto* decision = std::get_if<Decision>(action)) check_new_state(step, *decision);
        }
        if (!step.broken.empty()) return step.broken;
        life_.take(*action);
    }
    if (life_.is_voter) leases_.end(step);
    return step.broken;
}

}  // namespace bellwether::guards
