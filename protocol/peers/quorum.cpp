#include "protocol/peers/quorum.hpp"

#include <algorithm>
#include <cassert>
#include <functional>
#include <string>

namespace bellwether::protocol {

namespace {

constexpr std::uint64_t first_list = 1;  // Until the mesh changes it.

}  // namespace

MembershipMark Membership::mark() const {
    std::string text;
    for (const auto& list : lists) {
        for (const NodeId node : list) {
            text += std::to_string(node.value) + ",";
        }
        text += ";";
    }
    return {generation, phase, fingerprint(text)};
}

bool Membership::has(NodeId node) const {
    return std::ranges::any_of(lists, [&](const auto& list) { return std::ranges::binary_search(list, node); });
}

bool is_agreed(const Membership& list, bool new_state, Term floor) {
    return !new_state || list.generation > first_list || floor != Term{};
}

Membership single_list(std::vector<NodeId> voters) {
    std::ranges::sort(voters);
    return {.generation = first_list, .phase = 0, .lists = {std::move(voters)}};
}

Quorum::Quorum(const Membership& membership) : lists_(membership.lists) {
    assert(!lists_.empty());
    assert(std::ranges::none_of(lists_, [](const auto& list) { return list.empty(); }));
}

std::size_t Quorum::voters() const {
    std::size_t most = 0;
    for (const auto& list : lists_) {
        most = std::max(most, list.size());
    }
    return most;
}

bool Quorum::is_majority(std::size_t count, std::size_t voters) { return count >= majority_of(voters); }

Time Quorum::quorum_th_largest(std::vector<Time> times) {
    assert(!times.empty());
    const auto nth = times.begin() + static_cast<std::ptrdiff_t>(majority_of(times.size()) - 1);
    std::ranges::nth_element(times, nth, std::greater<>{});
    return *nth;
}

Tally::Counted Tally::count(NodeId voter, Verdict verdict) {
    const auto [place, is_first] = verdicts_.emplace(voter, verdict);
    if (is_first) {
        return Counted::first;
    }
    return place->second == verdict ? Counted::again : Counted::contradiction;
}

bool Tally::granted_by(NodeId voter) const {
    const auto place = verdicts_.find(voter);
    return place != verdicts_.end() && place->second == Verdict::granted;
}

bool Tally::refused_by(NodeId voter) const {
    const auto place = verdicts_.find(voter);
    return place != verdicts_.end() && place->second != Verdict::granted;
}

std::size_t Tally::grants() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(verdicts_, [](const auto& entry) { return entry.second == Verdict::granted; }));
}

}  // namespace bellwether::protocol
