// bellwether jobs: lists the scheduled jobs, or the last runs of one.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/advice.hpp"
#include "protocol/base/slot.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/local/local_fields.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/options/url_option.hpp"
#include "tools/cli/status/ask_a_voter.hpp"
#include "tools/cli/status/job_table.hpp"
#include "tools/cli/status/run_list.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/table.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

struct JobsOptions {
    DaemonOptions daemon;
    std::chrono::milliseconds timeout = answer_timeout;
    std::string name;
    bool json{};
};

// The newest run is next to the prompt.
std::string run_table(const Json& runs, const Screen& screen) {
    std::vector<Row> rows;
    for (const Json& run : runs) {
        const std::chrono::seconds duration{number_of(run, "duration_s")};
        const bool is_timed = run.value("duration_s", Json{}).is_number();
        const std::string length = duration.count() == 0 ? "0 s" : protocol::text(duration);
        const std::string start = protocol::jobs::with_short_zone(text_of(run, "started_text"));
        rows.push_back({text_of(run, "slot_text"), or_dash(text_of(run, "host")), or_dash(start),
                        is_timed ? length : "-", outcome_of_run(run)});
    }
    rows.push_back(heading({"SLOT", "HOST", "START", "DURATION", "RESULT"}));
    std::ranges::reverse(rows);
    for (const std::size_t column : {0U, 2U, 3U}) rows.front()[column].is_whole = true;
    return table(rows, screen);
}

protocol::ElectionName job_named(const std::string& name, const protocol::Status& status) {
    if (std::ranges::contains(status.forgotten, name, &protocol::ElectionName::view))
        throw Failure{exit_no, name + " was retired with `bellwether forget`, and is shown when a host runs it again"};
    std::vector<std::string> names;
    for (const protocol::JobStatus& job : status.jobs) {
        if (job.election.view() == name) return job.election;
        names.push_back(job.election.str());
    }
    throw Failure{exit_no, "there is no scheduled job " + protocol::in_quotes(name) +
                               (names.empty() ? ", nor any other" : "; the mesh knows " + protocol::joined(names))};
}

void print_runs(const Source& source, const protocol::ElectionName& job, const JobsOptions& options) {
    const Json reply = ask_runs(source, job, options.timeout);
    const Json& runs = list_of(reply, "runs");
    if (options.json) {
        (void)print_value(json_line(reply));
    } else {
        (void)print_shown(runs.empty() ? job.str() + " has not run yet\n" : run_table(runs, Screen::of_output()));
    }
}

void print_jobs(const StatusReply& reply, bool as_json) {
    const std::vector<protocol::JobStatus>& jobs = reply.status.jobs;
    if (as_json) {
        (void)print_value(json_line(Json{{"jobs", list_of(reply.json(), "jobs")}}));
    } else {
        (void)print_shown(jobs.empty() ? "no scheduled jobs\n"
                                       : job_table(jobs, std::chrono::system_clock::now(), Screen::of_output()));
    }
}

int run_jobs(const Source& source, const JobsOptions& options) {
    const auto answer = read_status(source, options.timeout);
    if (!answer) throw Failure{exit_no_daemon, answer.error().text};
    const auto& reply = *answer;
    const protocol::Status& status = reply.status;
    if (status.is_worker) throw Failure{exit_no, ask_a_voter(status, "knows only the jobs that it has called")};
    if (options.name.empty()) {
        print_jobs(reply, options.json);
    } else {
        print_runs(source, job_named(options.name, status), options);
    }
    if (std::ranges::any_of(status.jobs, &protocol::JobStatus::is_uncertain))
        run::say("this node cannot ask a majority, so other hosts may know more runs");
    return exit_done;
}

}  // namespace

void add_jobs(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<JobsOptions>();
    CLI::App* jobs = app.add_subcommand("jobs", "List the scheduled jobs, or the last runs of one");
    jobs->add_option("--election,NAME", options->name, "The election of a job");
    add_daemon_options(*jobs, options->daemon);
    add_url_option(*jobs);
    add_duration(*jobs, "--timeout", options->timeout, "Wait up to this long for the answer");
    jobs->add_flag("--json", options->json, "Print one JSON object");
    jobs->footer(
        "The mesh keeps the runs of 30 days, up to 750 of a job. `bellwether run --slot` takes a SLOT of this list.\n"
        "Exit status: 0 if the list was printed, 1 if there is no such job or this host is a worker, 4 if no daemon "
        "answered.\n"
        "Examples:\n"
        "  bellwether jobs\n"
        "  bellwether jobs backups");
    jobs->callback([options, jobs, &exit_status] {
        exit_status = with_source(*jobs, options->daemon, options->timeout,
                                  [&](const Source& source) { return run_jobs(source, *options); });
    });
}

}  // namespace bellwether::cli
