// From the present list of voters to that of the files, one voter at a time. docs/internals/rules.md, "Membership".
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "protocol/base/types.hpp"
#include "protocol/peers/quorum.hpp"

namespace bellwether::protocol {

// The election whose leader changes the list. Nodes stand in it only while there is something to change.
[[nodiscard]] const ElectionName& voters_election();

// The lists of one term of that election are numbered from here on, so a later leader's are newer.
[[nodiscard]] std::uint64_t first_generation(Term term);

using ListTest = std::function<bool(const std::vector<NodeId>&)>;

struct VoterStep {
    std::vector<NodeId> present{};  // Sorted, like `wanted`.
    std::vector<NodeId> wanted{};
    std::function<bool(NodeId)> may_join{};
    std::function<bool(NodeId)> may_go{};
    ListTest is_backed{};  // By a majority of that list.
};

// The list after the next step, which has one voter more or one less; nothing if there is nothing to do, or what is to
// be done has to wait. It removes a voter only from a list that is longer than the wanted one: on the way the mesh
// bears as many failures as before or after.
[[nodiscard]] std::optional<std::vector<NodeId>> next_voters(const VoterStep& step);

}  // namespace bellwether::protocol
