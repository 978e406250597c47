// Each subcommand has a source file of its own with one of these functions. The function adds the subcommand to the
// program. If the subcommand is called, it sets the exit status or throws Failure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

namespace bellwether::cli {

void add_watch(CLI::App& app, int& exit_status);
void add_status(CLI::App& app, int& exit_status);
void add_workers(CLI::App& app, int& exit_status);
void add_forecast(CLI::App& app, int& exit_status);
void add_history(CLI::App& app, int& exit_status);
void add_why(CLI::App& app, int& exit_status);
void add_jobs(CLI::App& app, int& exit_status);
void add_leader(CLI::App& app, int& exit_status);
void add_stepdown(CLI::App& app, int& exit_status);
void add_transfer(CLI::App& app, int& exit_status);
void add_drain(CLI::App& app, int& exit_status);
void add_undrain(CLI::App& app, int& exit_status);
void add_pause(CLI::App& app, int& exit_status);
void add_resume(CLI::App& app, int& exit_status);
void add_forget(CLI::App& app, int& exit_status);
void add_check(CLI::App& app, int& exit_status);
void add_init(CLI::App& app, int& exit_status);
void add_member(CLI::App& app, int& exit_status);
void add_keygen(CLI::App& app, int& exit_status);
void add_reload(CLI::App& app, int& exit_status);
void add_is_leader(CLI::App& app, int& exit_status);
void add_alive(CLI::App& app, int& exit_status);
void add_bench(CLI::App& app, int& exit_status);
// `command` is everything after the --. It is removed before CLI11 parses the arguments, because CLI11 would read [a,b]
// as a list. `arguments` are all of them, as the process list shows them.
void add_run(CLI::App& app, std::vector<std::string> command, std::span<char*> arguments, int& exit_status);

}  // namespace bellwether::cli
