// bellwether is-leader: tells cron jobs and shell scripts whether this host leads.
#include <chrono>
#include <memory>
#include <string>

#include "tools/cli/exit_status.hpp"
#include "tools/cli/leader/leader_check.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

struct IsLeaderOptions : ElectionOptions {
    std::chrono::milliseconds span{};
    bool json{};
    bool quiet{};
};

void tell(const LeaderCheck& found, const protocol::Status& status, const IsLeaderOptions& options) {
    if (options.json) {
        const protocol::ElectionStatus* election = status.find(options.election);
        const std::uint64_t token = election != nullptr ? election->token.value : 0;
        const Json line{{"election", options.election.str()},
                        {"node", status.name},
                        {"leads", found.leads},
                        {"token", found.leads ? token : 0},
                        {"why", found.why}};
        (void)print_value(json_line(line));
    } else if (!found.leads && !options.quiet) {
        run::say(found.why);
    }
}

int run_is_leader(const IsLeaderOptions& options) {
    const auto run_dir = locate_daemon(options.daemon);
    const auto answer = read_status(run_dir, answer_timeout);
    if (!answer) {
        throw Failure{answer.error().was_asked() ? exit_unknown : exit_no_daemon, answer.error().text};
    }
    const protocol::Status& status = answer->status;
    const LeaderCheck found = check_leader(status, options.election, options.span);
    tell(found, status, options);
    return found.leads ? exit_done : exit_no;
}

}  // namespace

void add_is_leader(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<IsLeaderOptions>();
    CLI::App* ask =
        app.add_subcommand("is-leader", "Exit with status 0 if this host leads, with another status if not");
    add_election_options(*ask, *options);
    add_election_argument(*ask, options->election);
    add_duration(
        *ask, "--for", options->span,
        "Also require that no change of leader is expected within this time: no hand-over or drain is in progress, no "
        "higher-ranked node may take over, and the lease is being renewed");
    ask->add_flag("--json", options->json, "Print one JSON object with election, node, leads, token and why");
    ask->add_flag("--quiet", options->quiet, "Do not print on stderr why this host does not lead");
    ask->footer(
        "The answer holds only for the moment. If a command must stop when leadership ends, start it with bellwether "
        "run.\n"
        "Exit status: 0 this host leads, 1 it does not, 3 the daemon does not answer, 4 no daemon runs or this user "
        "may not ask it.\n"
        "Example:\n"
        "  bellwether is-leader --for 30s --quiet && /usr/local/bin/report");
    ask->callback([options, &exit_status] { exit_status = run_is_leader(*options); });
}

}  // namespace bellwether::cli
