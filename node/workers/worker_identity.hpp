// What a worker calls itself, and the two numbers of each of its starts.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "protocol/base/types.hpp"

namespace bellwether::node {

// `named` is the value of --node; if it is empty, the host name is made valid. Throws WrongCall.
[[nodiscard]] std::string worker_name(std::string_view named, std::string_view host_name);

// 21.1: 64 random bits, not 0. Throws std::system_error.
[[nodiscard]] protocol::Incarnation draw_life();

// The incarnation in announcements, of which clients drop lower ones. It follows the time of day, and rises above the
// note of the last start even if the clock was set back. Call this when `run_directory` is locked.
[[nodiscard]] protocol::Incarnation note_start(const std::filesystem::path& run_directory);

}  // namespace bellwether::node
