// Shared by all subcommands that change something: sends the request, waits for its outcome and prints it.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>

#include "protocol/messages/local_messages.hpp"
#include "protocol/status/status.hpp"
#include "tools/cli/options/daemon_options.hpp"

namespace bellwether::cli {

inline constexpr const char* do_not_wait_for_yourself =
    "note: if that work has given this order, it waits for itself. "
    "A command must not drain its own host or pause its own lock";

struct OrderOptions : ElectionOptions {
    std::string target;
    std::optional<protocol::Duration> hold;
    bool keep{};
    bool any_node{};  // The daemon of any node of the mesh takes it.
    // Unless it was given, an order that moves work gets the time of the hand-over on top of it.
    std::chrono::milliseconds timeout{12'000};
    bool has_timeout{};  // It was given, so it also ends the wait for a scheduled job.
    bool json{};
};

// Adds the options that choose a daemon, --timeout and --json.
void add_order_options(CLI::App& app, OrderOptions& options);
// The same for an order that moves work, and so waits for that work to stop.
void add_handover_options(CLI::App& app, OrderOptions& options);

// For a command that waits for a holder: says once which holders wait for an inner lock in turn, and what to do.
void tell_of_inner_waits(const protocol::Status& status);

// Returns exit status 0 if it was done, 1 if it was refused or not answered in time, and 4 if no daemon was reached.
[[nodiscard]] int give_order(const std::string& type, const OrderOptions& options);

// For a "stepdown" or "transfer" that names no election. People often mean their service with it, so this also says
// which other work stays on the host.
[[nodiscard]] int give_bare_order(const std::string& type, const OrderOptions& options);

}  // namespace bellwether::cli
