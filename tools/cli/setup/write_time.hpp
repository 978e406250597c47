// Measures a disk write like the one that a node makes for each vote.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <system_error>

namespace bellwether::cli {

// Returns the median of several writes to a temporary file in this directory, or why one failed.
[[nodiscard]] std::expected<std::chrono::microseconds, std::error_code> time_of_write(
    const std::filesystem::path& directory);

}  // namespace bellwether::cli
