// The voters that must agree: a majority of the list. The state on disk has room for several lists, and a majority of
// each would be needed; the mesh changes its one list voter by voter instead (voter_steps.hpp).
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

// The phases of a list. Of one that was just made, voters may not know each term that was won by the list before.
inline constexpr std::uint8_t known_to_majority = 0;
inline constexpr std::uint8_t just_made = 1;

// The durable voter lists. Each is sorted and without duplicates.
struct Membership {
    std::uint64_t generation{};
    std::uint8_t phase{};
    std::vector<std::vector<NodeId>> lists{};
    MeshId mesh{};  // Not part of the mark, because a mesh may get its identity later (14.10).

    [[nodiscard]] MembershipMark mark() const;
    [[nodiscard]] bool has(NodeId node) const;
    friend bool operator==(const Membership&, const Membership&) = default;
};

[[nodiscard]] Membership single_list(std::vector<NodeId> voters);

// Whether a voter with this on its disk may have agreed on the list with any other node. Else it goes by its file.
[[nodiscard]] bool is_agreed(const Membership& list, bool new_state, Term floor);

[[nodiscard]] constexpr std::size_t majority_of(std::size_t voters) { return voters / 2 + 1; }

class Quorum {
public:
    // Every list must have a voter.
    explicit Quorum(const Membership& membership);

    // A majority of each list is among the nodes for which `counted(node)` holds.
    template <class Predicate>
    [[nodiscard]] bool reached(const Predicate& counted) const {
        for (const auto& list : lists_) {
            std::size_t count = 0;
            for (const NodeId node : list) {
                count += counted(node) ? 1U : 0U;
            }
            if (!is_majority(count, list.size())) {
                return false;
            }
        }
        return true;
    }

    // The latest moment up to which a majority of each list lasts, `until(node)` being how long each voter does:
    // the quorum-th largest.
    template <class Until>
    [[nodiscard]] Time lasts(const Until& until) const {
        Time earliest = never;
        for (const auto& list : lists_) {
            std::vector<Time> times;
            times.reserve(list.size());
            for (const NodeId node : list) {
                times.push_back(until(node));
            }
            earliest = std::min(earliest, quorum_th_largest(std::move(times)));
        }
        return earliest;
    }

    // For people, and for sets that must meet every quorum: of the largest list.
    [[nodiscard]] std::size_t voters() const;
    [[nodiscard]] std::size_t needed() const { return majority_of(voters()); }

    [[nodiscard]] static Time quorum_th_largest(std::vector<Time> times);

private:
    [[nodiscard]] static bool is_majority(std::size_t count, std::size_t voters);

    std::vector<std::vector<NodeId>> lists_;
};

// Counts votes of one campaign, each voter once.
class Tally {
public:
    enum class Counted { first, again, contradiction };

    // A voter that answers twice differently is counted by its first word; the caller reports the contradiction.
    Counted count(NodeId voter, Verdict verdict);

    [[nodiscard]] bool granted_by(NodeId voter) const;
    [[nodiscard]] bool refused_by(NodeId voter) const;
    [[nodiscard]] bool has_answered(NodeId voter) const { return verdicts_.contains(voter); }
    [[nodiscard]] std::size_t grants() const;
    [[nodiscard]] std::size_t answers() const { return verdicts_.size(); }

private:
    std::map<NodeId, Verdict> verdicts_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
