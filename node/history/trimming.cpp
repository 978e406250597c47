#include "node/history/trimming.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/election/kill_text.hpp"
#include "protocol/history/sentence.hpp"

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

bool tells_of_fault(const protocol::Account& account) {
    const auto is_bad = [](protocol::Cause cause) { return cause != protocol::Cause::unknown && !is_planned(cause); };
    return is_bad(account.cause) || is_bad(account.session_end) || account.process_died ||
           is_worth_report(account.killed_after, account.overrun);
}

// Often only the host that led knows of the fault, so one account of the last change is enough.
std::set<protocol::ElectionName> elections_that_end_in_a_fault(const std::vector<AccountRow>& rows) {
    std::map<protocol::ElectionName, protocol::Token> last_changes;
    for (const AccountRow& row : rows) last_changes[row.election] = std::max(last_changes[row.election], row.change);
    std::set<protocol::ElectionName> faulty;
    for (const AccountRow& row : rows) {
        if (row.is_fault && row.change == last_changes[row.election]) faulty.insert(row.election);
    }
    return faulty;
}

// The elections that are out of use, and lose all their accounts.
std::set<protocol::ElectionName> elections_to_drop(const std::vector<AccountRow>& newest_first,
                                                   const std::set<protocol::ElectionName>& in_use) {
    const std::set<protocol::ElectionName> faulty = elections_that_end_in_a_fault(newest_first);
    std::set<protocol::ElectionName> recent;
    std::set<protocol::ElectionName> faulty_works;  // A set counts once, or its shards would push out all others.
    std::set<protocol::ElectionName> dropped;
    for (const AccountRow& row : newest_first) {
        if (in_use.contains(row.election) || in_use.contains(row.work)) continue;
        if (recent.size() < kept_unused_names) recent.insert(row.election);
        if (recent.contains(row.election)) continue;
        const bool is_faulty = faulty.contains(row.election);
        if (is_faulty && faulty_works.size() < kept_faulty_names) faulty_works.insert(row.work);
        if (!is_faulty || !faulty_works.contains(row.work)) dropped.insert(row.election);
    }
    return dropped;
}

}  // namespace

AccountRow row_of(const protocol::Account& account, std::uint64_t number, std::uint64_t position) {
    const auto shard = split_shard_name(account.election, account.shards);
    const auto set = shard ? protocol::ElectionName::parse(shard->set) : std::nullopt;
    const bool is_led = account.leader != protocol::nobody;
    return {.number = number,
            .node = account.node,
            .position = position,
            .election = account.election,
            .token = std::max(account.token, token_of(account.previous_term, 0)),
            .work = set.value_or(account.election),
            .change = is_led ? account.token : token_of(account.previous_term, protocol::max_holder),
            .is_fault = tells_of_fault(account)};
}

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
    const auto unused = in_use ? elections_to_drop(newest_first, *in_use) : std::set<protocol::ElectionName>{};
    std::map<protocol::ElectionName, std::size_t> seen;
    for (const AccountRow& row : newest_first) {
        const std::size_t newer = seen[row.election]++;
        if (staying.contains(&row)) continue;
        if (unused.contains(row.election)) {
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
