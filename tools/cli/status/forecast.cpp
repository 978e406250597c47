// bellwether forecast: tells what would happen if one more host died.
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/config/config_error.hpp"
#include "protocol/findings/findings.hpp"
#include "protocol/findings/forecast_words.hpp"
#include "protocol/findings/job_forecast.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "protocol/findings/work_state.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/options/url_option.hpp"
#include "tools/cli/status/ask_a_voter.hpp"
#include "tools/cli/status/forecast_table.hpp"
#include "tools/cli/status/known_work.hpp"
#include "tools/cli/status/shard_table.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/status/summary.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/screen.hpp"
#include "tools/cli/text/table.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::cli {

using protocol::MeshForecast;
using protocol::Status;

namespace {

struct ForecastOptions : ElectionOptions {
    std::chrono::milliseconds timeout{answer_timeout};
    bool is_for_one{};  // Of all elections only the given one.
    bool json{};
};

std::string as_json(const Status& status, const MeshForecast& forecast, const protocol::Findings& faults) {
    protocol::Frame frame;
    protocol::MapWriter map{frame};
    map.field("cluster", status.cluster);
    map.field("node", status.name);
    write_fields(map, forecast);
    map.list("jobs_need_this_voter", why_jobs_need(status, status.name));
    write_findings(map, faults);
    return protocol::to_json(frame).value_or("{}");
}

std::string as_text(const Status& status, const MeshForecast& forecast, const protocol::Findings& faults,
                    const Screen& screen) {
    const protocol::Remark verdict = verdict_of(status, forecast, status.cluster);
    const std::string sets = shard_table(status, screen);
    return screen.show(node::printable(verdict.text), colour_of(verdict.tone)) + "\n" +
           finding_lines(faults, screen, /*all=*/false) + "\n" + (sets.empty() ? "" : sets + "\n") +
           forecast_table(status, forecast, screen);
}

int run_forecast(const Source& source, const ForecastOptions& options) {
    const auto answer = read_status(source, options.timeout);
    if (!answer) throw Failure{exit_no_daemon, answer.error().text};
    Status status = answer->status;
    if (status.is_worker) throw Failure{exit_unknown, ask_a_voter(status, "does not know which other hosts may lead")};
    protocol::Findings faults = findings(status);
    std::erase_if(faults, [](const auto& finding) {
        return finding.severity == protocol::Severity::info && finding.code != "job_on_one_host" &&
               finding.code != "no_successor" && finding.code != "host_silent" &&
               finding.code != protocol::code_of_waiting_stop();
    });
    if (options.is_for_one) {
        const bool is_set = status.set_named(options.election) != nullptr;
        // An idle name may have no election any more. Then only the majority matters for its next run.
        if (!is_known_work(source, status, options.election))
            throw Failure{exit_unknown, why_unknown({&status}, options.election)};
        std::erase_if(status.shard_sets, [&](const auto& set) { return !is_set || set.name != options.election; });
        std::vector<protocol::ElectionStatus> meant;
        for (const protocol::ElectionStatus& election : status.elections) {
            if (is_meant_by(status, options.election, election)) meant.push_back(election);
        }
        status.elections = std::move(meant);
        std::erase_if(status.jobs, [&](const auto& job) { return job.election != options.election; });
    }
    const auto forecast = forecast_of(status);
    if (!forecast) {
        throw Failure{exit_unknown, "the daemon of version " + status.version +
                                        " does not say which nodes may lead: install a newer one"};
    }
    if (options.json) {
        (void)print_value(as_json(status, *forecast, faults));
    } else {
        (void)print_shown(as_text(status, *forecast, faults, Screen::of_output()));
    }
    return may_lose_a_voter(status, *forecast) ? exit_done : exit_no;
}

}  // namespace

void add_forecast(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<ForecastOptions>();
    CLI::App* forecast = app.add_subcommand("forecast", "Show which node would lead if a host failed now");
    add_election_options(*forecast, *options);
    forecast->get_option("--election")
        ->default_str("")
        ->description("Only this election or set of shards (default: all)");
    add_url_option(*forecast);
    add_election_argument(*forecast, options->election);
    add_duration(*forecast, "--timeout", options->timeout, "Wait up to this long for the answer");
    forecast->add_flag("--json", options->json, "Print one JSON object");
    forecast->footer(
        "Exit status: 0 if any one voter may fail, 1 if the next failure may end a leadership, if an election has no "
        "leader now, or if scheduled jobs need this voter because another has a full or failing disk or a wrong "
        "clock, 3 if this host is a worker or does not know the election, 4 if no daemon answered.\n"
        "Example:\n"
        "  bellwether forecast || echo 'do not restart a host now'");
    forecast->callback([options, forecast, &exit_status] {
        options->is_for_one = names_election(*forecast);
        exit_status = with_source(*forecast, options->daemon, options->timeout,
                                  [&](const Source& source) { return run_forecast(source, *options); });
    });
}

}  // namespace bellwether::cli
