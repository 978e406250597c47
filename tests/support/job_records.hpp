// Records of a scheduled job for tests.
#pragma once

#include <chrono>
#include <cstdint>

#include "protocol/jobs/record.hpp"

namespace bellwether::tests {

// A Thursday.
inline constexpr protocol::jobs::TimeOfDay new_year{std::chrono::sys_days{std::chrono::year{2026} / 1 / 1}};

// The record of a job that runs each minute, so many minutes into the new year.
[[nodiscard]] inline protocol::jobs::Record job_record(std::uint32_t minute,
                                                       protocol::jobs::Stage stage = protocol::jobs::Stage::ended) {
    const protocol::jobs::TimeOfDay time = new_year + std::chrono::minutes{minute};
    return {.claim{.host{{1}, {11}}, .number = minute},
            .slot{time, std::chrono::minutes{1}},
            .token{1001},
            .stage = stage,
            .since = time};
}

}  // namespace bellwether::tests
