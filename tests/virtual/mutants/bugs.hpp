// The bugs of tests/virtual/mutants/bugs/, each the absence of one rule of docs/internals/rules.md: a checker that does
// not find them would not find the next real one either. plant.py writes them into a copy of protocol/.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace bellwether::mutants {

enum class Bug : std::uint16_t { none };  // plant.py numbers the others.

// The one that is switched on, for all nodes of the process; written only while none of them runs. At the start it is
// the one that BELLWETHER_PLANTED_BUG names in the environment.
extern Bug planted_bug;
[[nodiscard]] inline bool is_planted(Bug bug) { return planted_bug == bug; }

struct Mutant {
    Bug bug;
    std::string_view name;
    std::string_view rule;  // Of docs/internals/rules.md.
    // A mix, a named partition or a story of the simulator, and the first seed that showed it there.
    std::string_view where;
    std::uint64_t seed;
    std::string_view test;  // The directed test of its rule. A bug has that, or a place, or both.
};
// In the order of the rules.
[[nodiscard]] const std::vector<Mutant>& all_mutants();
[[nodiscard]] const Mutant* mutant_named(std::string_view name);

}  // namespace bellwether::mutants
