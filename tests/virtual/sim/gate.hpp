// How many seeds the tests of the simulator run. Planted bugs are hunted in the same runs.
#pragma once

#include <algorithm>
#include <cstdint>

#include "tests/virtual/sim/options.hpp"
#include "tests/virtual/sim/plan.hpp"

namespace bellwether::sim {

#ifdef BELLWETHER_SANITIZED
inline constexpr std::uint64_t seeds_a_piece = 8;
#else
inline constexpr std::uint64_t seeds_a_piece = 80;
#endif

// A run of an hour or with a long lease takes as long as ten others, and rolling restarts differ little.
[[nodiscard]] inline std::uint64_t share_of(Mix mix, std::uint64_t seeds) {
    const bool needs_few = mix == Mix::hours || mix == Mix::patient || mix == Mix::rolling;
    return needs_few ? std::max<std::uint64_t>(1, seeds / 10) : seeds;
}

[[nodiscard]] inline std::uint64_t seeds_of_piece(Mix mix) {
    return std::max<std::uint64_t>(2, share_of(mix, seeds_a_piece));
}

// The last fifth of a piece has shards.
[[nodiscard]] inline std::uint64_t seeds_with_shards(Mix mix) {
    return std::max<std::uint64_t>(1, seeds_of_piece(mix) / 5);
}

// The gate runs the seeds up to this one of a story, or of a mix with scheduled jobs and without shards.
[[nodiscard]] inline std::uint64_t seeds_of_gate(const Options& options) {
    if (options.story) return options.story->plan.end > TrueTime{} + std::chrono::seconds{200} ? 1 : 5;
    return seeds_of_piece(options.mix) - seeds_with_shards(options.mix);
}

}  // namespace bellwether::sim
