// The options by which every subcommand chooses the daemon that it talks to.
#pragma once

#include <filesystem>
#include <string>

#include <CLI/CLI.hpp>

#include "node/config/config.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::cli {

struct DaemonOptions {
    std::string run_dir;
    std::string config;
    std::string node;
};

// Options of subcommands that concern one election.
struct ElectionOptions {
    DaemonOptions daemon;
    protocol::ElectionName election;
};

// Adds --run-dir (or BELLWETHER_RUN_DIR), --config and --node. `options` must live as long as the app.
void add_daemon_options(CLI::App& app, DaemonOptions& options);

// Adds --election, which accepts only valid names.
void add_election_option(CLI::App& app, protocol::ElectionName& election);

// Adds all of the options above.
void add_election_options(CLI::App& app, ElectionOptions& options);

// Lets a plain word stand for --election, which the app must have already: `leader orders`.
CLI::Option* add_election_argument(CLI::App& app, protocol::ElectionName& election);
// Whether the call has named an election in one of these two ways.
[[nodiscard]] bool names_election(const CLI::App& app);

// Throws CLI::ValidationError for `option` if the text is no valid name.
[[nodiscard]] protocol::ElectionName parse_election(const std::string& option, const std::string& text);

// Returns the run directory of the chosen node. Throws Failure: exit_no_daemon if there is none, NoAccess if this user
// may not look for it, exit_bad_call if several nodes fit or the configuration has errors, which have then been
// printed.
[[nodiscard]] std::filesystem::path locate_daemon(const DaemonOptions& options);

// The same for what all nodes of a mesh know: if several fit, the first that runs.
[[nodiscard]] std::filesystem::path locate_any_daemon(const DaemonOptions& options);

// Where these functions look, worded to follow "at or below".
[[nodiscard]] std::string places_searched(const DaemonOptions& options);

// Prints the errors of the file, if there are any, and throws Failure.
[[nodiscard]] node::Config load_config(const std::string& file);
// Throws Failure for the file of the workers.
void require_mesh(const node::Config& config);
// Whether a daemon with this file can have this name. A worker may have any.
[[nodiscard]] bool may_run(const node::Config& config, const std::string& name);

// Worded to follow the name of the file: `has no node "zulu"; it has alpha, bravo`.
[[nodiscard]] std::string has_no_node(const node::Config& config, const std::string& name);

}  // namespace bellwether::cli
