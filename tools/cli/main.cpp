// The program bellwether, with which people and scripts query and control a mesh.
#include <algorithm>
#include <exception>
#include <functional>
#include <initializer_list>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <zmq.hpp>

#include "build_version.hpp"
#include "node/config/config_error.hpp"
#include "node/config/help_formatter.hpp"
#include "node/config/help_text.hpp"
#include "node/config/strict_values.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/step/durable.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/habits.hpp"
#include "tools/cli/options/url_option.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/run/say.hpp"

namespace {

std::string versions() {
    const auto [major, minor, patch] = zmq::version();
    return "bellwether " + std::string{bellwether::version} + ", libzmq " + std::to_string(major) + '.' +
           std::to_string(minor) + '.' + std::to_string(patch) + ", wire version " +
           std::to_string(bellwether::protocol::wire_version) + ", state version " +
           std::to_string(bellwether::protocol::state_version);
}

std::string no_such_subcommand(const CLI::App& app, const std::string& word) {
    std::vector<std::string_view> names;
    for (const CLI::App* subcommand : app.get_subcommands(nullptr)) names.emplace_back(subcommand->get_name());
    auto meant = bellwether::node::nearest(word, names);
    if (meant && word == "un" + std::string{*meant}) meant.reset();  // The user wants the opposite.
    return "there is no subcommand " + word +
           (meant ? "; did you mean `bellwether " + std::string{*meant} + "`?" : "; see bellwether --help");
}

// Prints the message of CLI11, but with our own exit statuses: 0 for --help and --version, 2 for wrong arguments.
int explain(const CLI::App& app, const CLI::ParseError& error, const std::vector<std::string>& words) {
    const std::string pointer = bellwether::cli::pointer_for_habit(words);
    // CLI11 would only report that a subcommand is missing.
    if (const auto rest = app.remaining(); app.get_subcommands().empty() && !rest.empty()) {
        bellwether::run::say(pointer.empty() ? no_such_subcommand(app, rest.front()) : pointer);
        return bellwether::cli::exit_bad_call;
    }
    std::ostringstream help;
    std::ostringstream complaint;
    const int status = app.exit(error, help, complaint);
    std::cout << (error.get_name() == "CallForVersion" ? help.str() : bellwether::node::fitted_help(help.str()));
    if (status == 0) return bellwether::cli::exit_done;
    const auto is_url = [](const std::string& word) { return word == "--url" || word.starts_with("--url="); };
    if (!pointer.empty()) {
        bellwether::run::say(pointer);
    } else if (std::ranges::any_of(app.remaining(/*recurse=*/true), is_url)) {
        bellwether::run::say(
            "--url does not work here: write it after status, workers, jobs, why, history or forecast. `bellwether "
            "status --url URL` names the leaders; run other subcommands on a host of the mesh");
    } else {
        std::cerr << bellwether::node::printable_lines(complaint.str());
    }
    // `run` keeps the lower numbers for the exit status of its command.
    return app.got_subcommand("run") ? bellwether::cli::exit_run_bad_call : bellwether::cli::exit_bad_call;
}

// Removes everything after the first -- of `run` from the arguments: that is the command, which CLI11 must not parse.
std::vector<std::string> take_command(int& argc, char** argv) {
    char** const end = argv + argc;
    if (argc < 2 || argv[1] != std::string_view{"run"}) return {};
    char** const mark = std::find(argv + 2, end, std::string_view{"--"});
    if (mark == end) return {};
    argc = static_cast<int>(mark - argv);
    return {mark + 1, end};
}

// Refuses empty values, which scripts pass when a variable is not set. Treated like a missing option, an empty value
// could select another node.
void refuse_empty_values(CLI::App& app) {
    for (CLI::Option* option : app.get_options()) {
        const bool may_be_empty = option->get_items_expected_max() != 1 || option->get_name() == "--format";
        if (may_be_empty) continue;
        option->check([](const std::string& text) { return std::string{text.empty() ? "must not be empty" : ""}; });
    }
    for (CLI::App* subcommand : app.get_subcommands(nullptr)) refuse_empty_values(*subcommand);
}

// completion.bash and man_pages.sh find the subcommands below the headings that begin with "Subcommands".
void add_subcommands(CLI::App& app, std::vector<std::string> command, std::span<char*> arguments, int& exit_status) {
    using namespace bellwether::cli;
    using Add = std::function<void(CLI::App&, int&)>;
    const auto group = [&](const std::string& task, std::initializer_list<Add> subcommands) {
        for (const Add& add : subcommands) {
            add(app, exit_status);
            app.get_subcommands(nullptr).back()->group("Subcommands that " + task);
        }
    };
    const auto add_run_with_command = [&](CLI::App& parent, int& status) {
        add_run(parent, std::move(command), arguments, status);
    };
    group("run work", {add_run_with_command, add_alive});
    group("show the mesh", {add_status, add_workers, add_jobs, add_why, add_history, add_forecast});
    group("set up a mesh", {add_init, add_keygen, add_member, add_check, add_reload, add_bench});
    group("move or stop work", {add_transfer, add_stepdown, add_drain, add_undrain, add_pause, add_resume, add_forget});
    group("name the leader", {add_leader, add_is_leader, add_watch});
    refuse_empty_values(app);
    bellwether::node::read_values_strictly(app);
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{"Queries and controls the bellwetherd daemon of this host, and prepares its configuration",
                 "bellwether"};
    app.formatter(std::make_shared<bellwether::node::HelpFormatter>());
    app.set_version_flag("--version", versions());
    app.require_subcommand(1);
    app.footer(std::string{"Run bellwether SUBCOMMAND --help for details and an example.\n"} +
               bellwether::node::where_the_manual_is);
    int exit_status = 0;
    const std::span arguments{argv, argv + argc};
    add_subcommands(app, take_command(argc, argv), arguments, exit_status);
    const auto words = bellwether::cli::with_usual_flags({argv + std::min(argc, 1), argv + argc});
    try {
        app.parse(std::vector(words.rbegin(), words.rend()));  // CLI11 takes them from the back.
        return exit_status;
    } catch (const CLI::ParseError& error) {
        return explain(app, error, words);
    } catch (const bellwether::cli::Failure& failure) {
        if (*failure.what() != '\0') bellwether::run::say(failure.what());
        if (failure.status == bellwether::cli::exit_no_daemon) {
            for (const CLI::App* subcommand : app.get_subcommands())
                bellwether::cli::say_if_url_is_ignored(*subcommand);
        }
        return failure.status;
    } catch (const std::exception& error) {
        bellwether::run::say(error.what());
        return bellwether::cli::exit_no;
    }
}
