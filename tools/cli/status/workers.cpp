// bellwether workers: lists the workers that a voter hears.
#include <memory>

#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/options/url_option.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/status/worker_list.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::cli {

namespace {

struct WorkersOptions {
    DaemonOptions daemon;
    std::chrono::milliseconds timeout = answer_timeout;
    bool json{};
};

int run_workers(const Source& source, const WorkersOptions& options) {
    const Json workers = ask_workers(source, options.timeout);
    (void)(options.json ? print_value(json_line(Json{{"workers", workers}}))
                        : print_shown(worker_table(workers, Screen::of_output())));
    return exit_done;
}

}  // namespace

void add_workers(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<WorkersOptions>();
    CLI::App* workers =
        app.add_subcommand("workers", "List the workers that this voter hears, with their state and what they lead");
    add_daemon_options(*workers, options->daemon);
    add_url_option(*workers);
    add_duration(*workers, "--timeout", options->timeout, "Wait up to this long for the answer");
    workers->add_flag("--json", options->json, "Print one JSON object");
    workers->footer(
        "Workers of one name get a suffix, as in web~3f9a. transfer, drain and undrain take the names of this list.\n"
        "Exit status: 0 if the voter has answered, 1 if this node serves no workers, 4 if no daemon answered.\n"
        "Example:\n"
        "  bellwether workers");
    workers->callback([options, workers, &exit_status] {
        exit_status = with_source(*workers, options->daemon, options->timeout,
                                  [&](const Source& source) { return run_workers(source, *options); });
    });
}

}  // namespace bellwether::cli
