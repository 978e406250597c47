// Whether a planted bug shows: in a simulation, or in the directed test of the rule that it breaks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tests/virtual/mutants/bugs.hpp"
#include "tests/virtual/sim/outcome.hpp"

namespace bellwether::mutants {

// A mix, a named partition or a story. "calls" is the mix `restarts` with jobs, and "shards-MIX" a mix with shards.
// "gate-MIX" and "gate-STORY" are only those runs that the gate makes.
inline constexpr std::string_view gate = "gate-";
[[nodiscard]] std::optional<sim::Options> hunting_ground(std::string_view name);
[[nodiscard]] std::vector<std::string_view> all_hunting_grounds();

struct Catch {
    std::uint64_t seed{};
    sim::Violation violation;
};

// Plants the bug and runs seeds first...last of the options until one of them violates something which it does not
// violate without the bug; which one that is does not depend on the number of threads. Nothing else may run in this
// process meanwhile.
[[nodiscard]] std::optional<Catch> hunt(Bug bug, const sim::Options& options, std::uint64_t first, std::uint64_t last,
                                        unsigned jobs = 1);

// Runs its test in planted_rule_tests, next to this program: whether that passes without the bug and fails with it.
[[nodiscard]] bool is_noticed_by_its_test(const Mutant& mutant);

}  // namespace bellwether::mutants
