#include "protocol/peers/voter_steps.hpp"

#include <algorithm>
#include <iterator>

namespace bellwether::protocol {

namespace {

// Those of `list` that are not in `other`; both are sorted.
std::vector<NodeId> without(const std::vector<NodeId>& list, const std::vector<NodeId>& other) {
    std::vector<NodeId> rest;
    std::ranges::set_difference(list, other, std::back_inserter(rest));
    return rest;
}

}  // namespace

const ElectionName& voters_election() {
    static const ElectionName name = ElectionName::parse("_voters").value();
    return name;
}

std::uint64_t first_generation(Term term) { return term.value * 1000; }

std::optional<std::vector<NodeId>> next_voters(const VoterStep& step) {
    if (step.present.size() > step.wanted.size()) {
        for (const NodeId node : without(step.present, step.wanted)) {
            std::vector<NodeId> next = without(step.present, {node});
            if (step.may_go(node) && step.is_backed(next)) return next;
        }
    }
    for (const NodeId node : without(step.wanted, step.present)) {
        if (!step.may_join(node)) continue;
        std::vector<NodeId> next = step.present;
        next.insert(std::ranges::upper_bound(next, node), node);
        if (step.is_backed(next)) return next;
    }
    return std::nullopt;
}

}  // namespace bellwether::protocol
