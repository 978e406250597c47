// How long something takes depends on what else the host does. So tests print such figures, and hold them against a
// limit only when they run as benchmarks, one at a time: `tests/run.py release benchmark`. tests/labels.cmake lists
// them.
#pragma once

#include <cstdlib>

namespace bellwether::tests {

[[nodiscard]] inline bool is_benchmark() { return std::getenv("BELLWETHER_BENCHMARK") != nullptr; }

}  // namespace bellwether::tests
