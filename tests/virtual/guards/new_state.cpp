#include "tests/virtual/guards/new_state.hpp"

#include <algorithm>

namespace bellwether::guards {

using namespace protocol;

namespace {

bool echoes_after_quarantine(const Life& life, const Heard* last) {
    return last != nullptr && at_ns(last->echoed.value) >= life.quarantine_until();
}

// The models have only this way to end new state.
bool hears_intact_majority(const Life& life) {
    const std::vector<NodeId>& voters = life.uses.lists.front();
    return 2 * std::ranges::count_if(voters,
                                     [&](NodeId voter) {
                                         const Heard* last = life.heard_of(voter);
                                         return echoes_after_quarantine(life, last) && last->is_intact &&
                                                last->is_believed;
                                     }) >
           std::ssize(voters);
}

// The code has two more (6.4). These conditions are only necessary for them: rule tests check that it is one moment.
bool may_hear_all_others(const Life& life) {
    return std::ranges::all_of(life.uses.lists.front(), [&](NodeId voter) {
        return voter == life.self.node || echoes_after_quarantine(life, life.heard_of(voter));
    });
}

bool may_be_first_boot(const Life& life) {
    const auto boots = [&](NodeId voter) {
        const Heard* last = life.heard_of(voter);
        return voter == life.self.node || (last != nullptr && last->boots);
    };
    return life.is_told_of_first_boot || Quorum{life.uses}.reached(boots);
}

}  // namespace

void check_new_state(Step& step, const Decision& decision) {
    const Life& life = step.life;
    if (decision.rule == Rule::quarantine_over) {
        step.need(life.is_new ? "6.3 four times" : "5.1 wait", !life.is_in_quarantine());
    } else if (decision.rule == Rule::new_state_over) {
        step.need("6.4 majority", hears_intact_majority(life) || may_hear_all_others(life) || may_be_first_boot(life));
        step.need("6.5 floor", decision.term >= life.highest_ceiling);
    }
}

}  // namespace bellwether::guards
