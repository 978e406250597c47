// --url and BELLWETHER_URL, with which the commands that only read ask a voter on another host.
#pragma once

#include <chrono>
#include <functional>
#include <vector>

#include <CLI/CLI.hpp>

#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/source/source.hpp"

namespace bellwether::cli {

// The app must have the options of add_daemon_options() already.
void add_url_option(CLI::App& app);

// Those of --url, or else of the variable; none if the call is for a daemon of this host. No other function returns the
// variable, so it cannot reach a probe or an order. Throws Failure for a wrong URL.
[[nodiscard]] std::vector<node::Endpoint> urls_of(const CLI::App& app);

// For a subcommand that has found no daemon: tells on stderr if the variable is set, but does not apply to it.
void say_if_url_is_ignored(const CLI::App& app);

// Runs the command with the daemon that the call has chosen, and returns its exit status. Names a voter behind a URL on
// stderr. Each address has `timeout` to answer.
int with_source(const CLI::App& app, const DaemonOptions& local, std::chrono::milliseconds timeout,
                const std::function<int(const Source&)>& command);

}  // namespace bellwether::cli
