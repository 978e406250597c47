#include "tests/virtual/mutants/bugs.hpp"

#include <algorithm>
#include <cstdlib>

namespace bellwether::mutants {

namespace {

Bug bug_of_environment() noexcept {
    const char* name = std::getenv("BELLWETHER_PLANTED_BUG");
    const Mutant* mutant = name == nullptr ? nullptr : mutant_named(name);
    return mutant == nullptr ? Bug::none : mutant->bug;
}

}  // namespace

Bug planted_bug = bug_of_environment();

const Mutant* mutant_named(std::string_view name) {
    const auto& all = all_mutants();
    const auto place = std::ranges::find_if(all, [&](const Mutant& one) { return one.name == name; });
    return place == all.end() ? nullptr : &*place;
}

}  // namespace bellwether::mutants
