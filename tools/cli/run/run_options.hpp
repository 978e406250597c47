// The command line of `bellwether run`. docs/run.md describes it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "node/config/health_check.hpp"
#include "protocol/base/time.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/session_options.hpp"
#include "tools/cli/options/slot_option.hpp"

namespace bellwether::cli {

struct RunOptions : ElectionOptions {
    std::optional<protocol::Duration> grace;
    protocol::Duration usual_grace = protocol::usual_grace_of_run;  // If none is given.
    std::optional<int> stop_signal;
    std::optional<protocol::Duration> stuck_after;
    std::optional<protocol::Duration> start_within;
    bool watchdog_pid{};
    std::optional<protocol::Duration> wait;
    bool restart{};
    bool lock{};
    bool again{};
    std::optional<SlotTime> slot;
    std::uint16_t shards{};
    std::string check;
    std::optional<protocol::Duration> check_interval;
    std::optional<protocol::Duration> check_timeout;
    SessionOptions session;
    std::vector<std::string> command;
    std::vector<std::string> misplaced;  // Words of the command that were given before the --.
    std::span<char> title;  // The memory of all arguments.
};

// `options` must live as long as the subcommand.
void add_run_options(CLI::App& run, RunOptions& options);

// Throws Failure if the options contradict each other.
void require_consistent(const RunOptions& options);

}  // namespace bellwether::cli
