#include "node/history/trimming.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace bellwether::node {

namespace {

// `--adopt-voters` reads the highest token. The last position of a node says which of its accounts to ask for.
std::set<const AccountRow*> rows_that_must_stay(const std::vector<AccountRow>& rows) {
    std::map<protocol::NodeId, const AccountRow*> last_of_node;
    for (const AccountRow& row : rows) {
        const AccountRow*& last = last_of_node[row.node];
        if (last == nullptr || row.position > last->position) last = &row;
    }
    std::set<const AccountRow*> staying{&*std::ranges::max_element(rows, {}, &AccountRow::token)};
    for (const auto& [node, last] : last_of_node) staying.insert(last);
    return staying;
}

}  // namespace

std::vector<std::uint64_t> rows_to_drop(const std::vector<AccountRow>& newest_first, const NamesInUse& in_use,
                                        std::size_t kept) {
    if (newest_first.size() <= kept) return {};
    const std::set<const AccountRow*> staying = rows_that_must_stay(newest_first);

    struct Ranked {
        std::size_t newer_of_its_election{};
        std::uint64_t number{};
    };
    std::vector<Ranked> others;
    std::vector<std::uint64_t> dropped;
    std::set<protocol::ElectionName> spared;
    std::map<protocol::ElectionName, std::size_t> seen;
    for (const AccountRow& row : newest_first) {
        const bool is_unused = in_use && !in_use->contains(row.election);
        if (is_unused && spared.size() < kept_unused_names) spared.insert(row.election);
        const std::size_t newer = seen[row.election]++;
        if (staying.contains(&row)) continue;
        if (is_unused && !spared.contains(row.election)) {
            dropped.push_back(row.number);
        } else {
            others.push_back({newer, row.number});
        }
    }

    // Then the oldest of the elections that have most. A job that runs each minute would else push out all others.
    std::ranges::stable_sort(others, {}, &Ranked::newer_of_its_election);
    for (; !others.empty() && staying.size() + others.size() > kept; others.pop_back())
        dropped.push_back(others.back().number);
    return dropped;
}

}  // namespace bellwether::node
