// The last runs of one scheduled job, as the reply to `runs` lists them (docs/control.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/jobs/past.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/status/job_status.hpp"

namespace bellwether::protocol::jobs {

inline constexpr std::size_t max_listed_runs = 1000;

// A run, a slot that was missed, or slots in a row that no host has called.
struct ListedRun {
    Slot slot{};  // The first.
    std::string result{};
    std::uint64_t slots = 1;
    std::uint32_t round{};
    std::string host{};
    Token token{};
    std::optional<TimeOfDay> started{};
    std::optional<Seconds> duration{};
    std::optional<std::uint8_t> exit_status{};
    std::string cause{};
};

struct RunList {
    ElectionName election{};
    std::vector<ListedRun> runs{};  // The newest slot first.
    bool is_uncertain{};
};

// `job` is what the status says of it.
[[nodiscard]] RunList list_runs(const JobStatus& job, const Past& past, const Setup& setup);

[[nodiscard]] Frame encode_runs(std::uint64_t id, const RunList& list);

}  // namespace bellwether::protocol::jobs
