// bellwether bench: measures a mesh on this host, and what this host can bear.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "node/config/values.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/wording.hpp"
#include "tools/cli/bench/failover.hpp"
#include "tools/cli/bench/figure.hpp"
#include "tools/cli/bench/growth.hpp"
#include "tools/cli/bench/pause.hpp"
#include "tools/cli/bench/quiet.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/program.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

using bench::Figure;
using bench::Loss;
using bench::Mesh;
using bench::Plan;

const std::vector<std::string> measurements{"crash", "stop", "session", "transfer", "idle", "steady", "lease"};

struct BenchOptions {
    Plan plan{.span = std::chrono::seconds{10}};
    std::optional<protocol::Duration> heartbeat;
    std::optional<protocol::Duration> lease;
    std::vector<std::string> only;
    std::string plot;
    bool json{};
};

std::filesystem::path daemon_beside_us() {
    return std::filesystem::read_symlink("/proc/self/exe").replace_filename("bellwetherd");
}

// Or a second daemon of a real mesh would run, and disturb it. Daemons connect to observers with endpoints, too.
void require_loopback(const node::Config& config) {
    for (const node::NodeConfig& node : config.nodes) {
        if (!node.has_address()) continue;
        for (const node::Endpoint& endpoint : {node.heartbeat, node.vote}) {
            if (node::is_loopback(endpoint.host)) continue;
            throw Failure{exit_bad_call, node.name + " is at " + endpoint.str() +
                                             ", and bench runs only a mesh whose addresses are all on loopback"};
        }
    }
}

// With what was given completed and checked.
Plan plan_of(const BenchOptions& options) {
    Plan plan = options.plan;
    if (plan.daemon.empty()) plan.daemon = daemon_beside_us();
    if (!std::filesystem::exists(plan.daemon) || run::look_for(std::filesystem::absolute(plan.daemon)) != 0) {
        throw Failure{exit_bad_call,
                      "there is no program " + plan.daemon.string() + "; name that of the daemon with --daemon"};
    }
    plan.daemon = std::filesystem::absolute(plan.daemon);
    if (plan.span < std::chrono::seconds{1}) {
        throw Failure{exit_bad_call,
                      "--for: " + node::to_text(plan.span) + " is too short to measure: write 1s or more"};
    }
    if (!plan.config.empty()) {
        const node::Config config = load_config(plan.config.string());
        require_mesh(config);
        require_loopback(config);
        plan.config = std::filesystem::absolute(plan.config);
        plan.heartbeat = config.params.heartbeat;
        plan.nodes_stand = config.settings_of({}).candidate == protocol::Candidacy::node;
        return plan;
    }
    protocol::Params params;
    params.lease = options.lease.value_or(params.lease);
    params.heartbeat = options.heartbeat.value_or(bench::heartbeat_for(params.lease));
    params.campaign_timeout = protocol::default_campaign_timeout(params.heartbeat, params.lease);
    if (const auto errors = params.validate(); !errors.empty()) throw Failure{exit_bad_call, errors.front()};
    plan.lease = params.lease;
    plan.heartbeat = params.heartbeat;
    return plan;
}

// All that this mesh can show, or what was asked for.
std::vector<std::string> names_of(const BenchOptions& options, const Plan& plan) {
    std::vector<std::string> names = options.only.empty() ? measurements : options.only;
    const auto leave_out = [&](const auto& cannot_be, const std::string& reason) {
        if (std::erase_if(names, cannot_be) > 0 && !options.only.empty()) throw Failure{exit_bad_call, reason};
    };
    if (!plan.config.empty()) {
        leave_out([](const std::string& name) { return name == "lease"; },
                  "the smallest lease is found with other configurations: leave out CONFIG");
    }
    if (!plan.nodes_stand) {
        leave_out([](const std::string& name) { return name != "session"; },
                  "in the election \"default\" of this file no node leads by itself, as its candidate is \"session\": "
                  "write \"node\", or measure only the session");
    }
    return names;
}

std::string description_of(const Plan& plan) {
    if (!plan.config.empty()) return plan.config.string();
    std::string text = protocol::amount(plan.voters, "voter");
    if (plan.observers > 0) text += ", " + protocol::amount(plan.observers, "observer");
    return text + ", " + protocol::amount(plan.elections, "election") + ", heartbeat " + node::to_text(plan.heartbeat) +
           ", lease " + node::to_text(plan.lease);
}

std::vector<Figure> measure(const std::string& name, Mesh& mesh, const Plan& plan) {
    if (name == "crash") return measure_failover(mesh, plan, Loss::crash);
    if (name == "stop") return measure_failover(mesh, plan, Loss::stop);
    if (name == "session") return measure_failover(mesh, plan, Loss::session);
    if (name == "transfer") return measure_failover(mesh, plan, Loss::transfer);
    if (name == "idle") return measure_idle(mesh, plan.span);
    return {measure_steady(mesh, plan.span)};
}

void say_what_is_measured(const std::string& what) {
    if (::isatty(STDERR_FILENO) != 0) run::say("measuring " + what);
}

void measure_all(const Plan& plan, std::vector<std::string> names, std::vector<Figure>& figures) {
    const bool wants_lease = std::erase(names, "lease") > 0;
    if (!names.empty()) {
        Mesh mesh{plan};
        for (const std::string& name : names) {
            say_what_is_measured(name);
            auto more = measure(name, mesh, plan);
            figures.append_range(more | std::views::as_rvalue);
        }
    }
    if (!wants_lease) return;
    say_what_is_measured("lease");
    figures.push_back(bench::measure_lease(plan));
}

int plot(const Plan& plan, const std::string& path) {
    // A wrong path is noticed now, and not after minutes. An old file stays until there is a new one.
    const bool is_new = !std::filesystem::exists(path);
    if (!std::ofstream{path, std::ios::app}) throw Failure{exit_bad_call, "cannot write " + path};
    if (is_new) std::filesystem::remove(path);
    say_what_is_measured("12 meshes, which takes some minutes");
    bench::catch_all_interrupts();
    try {
        const std::string drawing = bench::drawing_of(bench::measure_growth(plan));
        if (!(std::ofstream{path} << drawing << std::flush)) throw Failure{exit_no, "cannot write " + path};
    } catch (const bench::Interrupted&) {
        return exit_interrupted;
    }
    return exit_done;
}

int run_bench(const BenchOptions& options) {
    const Plan plan = plan_of(options);
    if (!options.plot.empty()) return plot(plan, options.plot);
    std::vector<std::string> names = names_of(options, plan);
    bench::catch_all_interrupts();
    std::vector<Figure> figures;
    int status = exit_done;
    try {
        measure_all(plan, std::move(names), figures);
    } catch (const bench::Interrupted&) {
        status = exit_interrupted;
    } catch (const bench::Unsettled& reason) {
        run::say(std::string{reason.what()} + ". Is the lease too short for this machine?");
        status = exit_no;
    }
    if (options.json) {
        (void)print_value(
            json_line(nlohmann::ordered_json{{"mesh", description_of(plan)}, {"figures", json_of(figures)}}));
    } else if (!figures.empty()) {
        (void)print_shown(description_of(plan) + "\n\n" + table_of(figures, Screen::of_output()));
    }
    return status;
}

void add_bench_options(CLI::App& bench, BenchOptions& options) {
    Plan& plan = options.plan;
    CLI::Option* config =
        bench.add_option("--config,CONFIG", plan.config,
                         "Measure the mesh of this file, whose addresses are all on loopback, in place of the one that "
                         "--lease, --heartbeat, --nodes, --observers and --elections describe");
    const auto describes = [&](CLI::Option* option) { option->excludes(config); };
    describes(add_duration(bench, "--lease", options.lease, "Lease of the mesh (default: 300ms)"));
    describes(add_duration(bench, "--heartbeat", options.heartbeat,
                           "Its heartbeat (default: 50ms, or a fifth of a shorter lease)"));
    describes(
        bench.add_option("--nodes", plan.voters, "Number of voters")->check(CLI::Range(3, 99))->capture_default_str());
    describes(bench.add_option("--observers", plan.observers, "Number of observers")
                  ->check(CLI::Range(0, 200))
                  ->capture_default_str());
    describes(bench.add_option("--elections", plan.elections, "Number of elections")
                  ->check(CLI::Range(1, 1000))
                  ->capture_default_str());
    bench.add_option("--rounds", plan.rounds, "Take the leader away so many times in each way")
        ->check(CLI::Range(1, 10'000))
        ->capture_default_str();
    add_duration(bench, "--for", plan.span, "Length of idle, of steady, and of each try for the smallest lease");
    CLI::Option* only =
        bench.add_option("--only", options.only, "Measure only some of crash,stop,session,transfer,idle,steady,lease")
            ->delimiter(',')
            ->allow_extra_args(false)  // Or it would take CONFIG for one of them.
            ->check(CLI::IsMember(measurements))
            ->type_name("NAMES");
    bench
        .add_option("--plot", options.plot,
                    "Only draw how the cost of an idle node grows with voters, observers and elections")
        ->type_name("FILE.svg")
        ->excludes(config, only);
    bench.add_option("--daemon", plan.daemon, "The bellwetherd to measure (default: the one beside this program)")
        ->type_name("PATH");
    bench.add_flag("--json", options.json, "Print one JSON object");
}

}  // namespace

void add_bench(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<BenchOptions>();
    CLI::App* bench = app.add_subcommand("bench", "Measure failover and cost with a mesh of its own on this host");
    add_bench_options(*bench, *options);
    bench->footer(
        "Starts daemons on loopback, with their files below $TMPDIR, and removes all of it at the end. A round in "
        "which this machine stood still for more than 5 ms does not count. docs/internals/performance.md explains the "
        "figures.\n"
        "Examples:\n"
        "  bellwether bench\n"
        "  bellwether bench --lease 25ms --only crash,steady\n"
        "  bellwether bench configs/five-nodes.toml --only idle --for 1m");
    bench->callback([options, &exit_status] { exit_status = run_bench(*options); });
}

}  // namespace bellwether::cli
