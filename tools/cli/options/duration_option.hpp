// Options that take a duration as people write it: "50ms", "2s".
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>

#include "protocol/base/time.hpp"

namespace bellwether::cli {

CLI::Option* add_duration(CLI::App& app, const char* name, std::optional<protocol::Duration>& target,
                          const std::string& description);
// Adds --for, how long a node is kept from leading or taking over, up to the longest time that a daemon accepts.
CLI::Option* add_hold(CLI::App& app, std::optional<protocol::Duration>& target, const std::string& description);
// Rounds up to whole milliseconds.
CLI::Option* add_duration(CLI::App& app, const char* name, std::chrono::milliseconds& target,
                          const std::string& description);

}  // namespace bellwether::cli
