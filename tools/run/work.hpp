// Turns what the user asks for into programs and plans. Only this file knows how a service, a scheduled job and a set
// of shards differ for a runner.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/run/plan.hpp"
#include "tools/run/program.hpp"

namespace bellwether::run {

struct Work {
    Program program;
    Plan plan;
};

// Completes `asked`, whose campaign says what kind of work it is. Returns one for each runner. Throws
// std::runtime_error if this process may not open enough descriptors.
[[nodiscard]] std::vector<Work> lay_out(Work asked);

}  // namespace bellwether::run
