// Formats one line of the log as text or as JSON.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include <spdlog/formatter.h>

#include "node/log/log.hpp"

namespace bellwether::node {

// Only lines of this logger may carry JSON fields behind their text. Other lines may quote input from outside, which
// must not be able to add a field.
inline constexpr const char* decision_logger = "decisions";

// Joins the text and the inside of a JSON object to one payload.
[[nodiscard]] std::string with_fields(std::string_view text, std::string_view json_fields);

[[nodiscard]] std::unique_ptr<spdlog::formatter> line_formatter(LogFormat format);

// The prefix, such as "<3>", by which systemd's journal recognises the level of a line.
[[nodiscard]] std::string_view journal_priority(spdlog::level::level_enum level);
// Whether `fd` leads to systemd's journal.
[[nodiscard]] bool is_read_by_journal(int fd);

}  // namespace bellwether::node
