// Changes of leader as people read them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/cli/text/json_fields.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

// The newest change as a sentence, then one line for each, with the election if there are several or it is a shard.
// There must be one.
[[nodiscard]] std::string history_table(const std::vector<Json>& changes, const Screen& screen);

// The sentence, how long each part took, and the votes.
[[nodiscard]] std::string explanation(const Json& change, const Screen& screen);

// "2026-03-01 12:00:00", in the time zone of the user.
[[nodiscard]] std::string local_time(std::uint64_t unix_ms);

// At a planned step, because it had not stopped in time.
[[nodiscard]] bool was_work_killed(const Json& change);

}  // namespace bellwether::cli
