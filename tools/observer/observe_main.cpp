// bellwether-observe: records the announcements of all nodes of a mesh while nodes are killed or stopped, and reports
// whether leadership was always safe.
#include <csignal>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "client/clock.hpp"
#include "node/config/help_formatter.hpp"
#include "node/config/help_text.hpp"
#include "node/config/values.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "tools/observer/mark_source.hpp"
#include "tools/observer/narrator.hpp"
#include "tools/observer/observer.hpp"
#include "tools/observer/picture.hpp"
#include "tools/observer/report.hpp"
#include "tools/observer/report_text.hpp"
#include "tools/observer/set_picture.hpp"
#include "tools/observer/set_report.hpp"
#include "tools/observer/set_text.hpp"

namespace {

using namespace bellwether;

volatile std::sig_atomic_t stop_asked = 0;
void ask_to_stop(int /*signal*/) { stop_asked = 1; }

struct Options {
    std::vector<std::filesystem::path> run_dirs;
    std::optional<protocol::Duration> length;
    std::string record;
    std::string marks;
    std::string report;
    bool json{};
    chaos::SetRules set;  // Has no shards unless a set is judged.
};

protocol::Duration duration_of(const std::string& option, const std::string& text) {
    const auto parsed = node::parse_duration(text);
    if (!parsed) {
        throw CLI::ValidationError{option, "\"" + text + "\" " + parsed.error().why};
    }
    return *parsed;
}

void add_set_options(CLI::App& app, chaos::SetRules& rules, CLI::Option& json) {
    const auto take_name = [&rules](const std::string& text) {
        const auto name = protocol::ElectionName::parse(text);
        if (!name)
            throw CLI::ValidationError{"--set", "\"" + text + "\" is not the name of an election, such as orders"};
        rules.name = *name;
    };
    const auto take_wait = [&rules](const std::string& text) { rules.max_wait = duration_of("--max-wait", text); };
    auto* set = app.add_option_function<std::string>(
        "--set", take_name,
        "Judge and draw this set of shards as a whole. Give --shards and --max-wait with it, and no --json");
    auto* shards = app.add_option("--shards", rules.shards, "How many shards the set has");
    auto* wait = app.add_option_function<std::string>("--max-wait", take_wait, "How long a shard may have no owner");
    set->type_name("NAME")->needs(shards, wait)->excludes(&json);
    shards->type_name("N")->needs(set);
    wait->type_name("DURATION")->needs(set);
    app.callback([&rules, set] {
        const std::string objection = *set ? protocol::objection_to_shard(rules.name, 0, rules.shards) : "";
        if (!objection.empty()) throw CLI::ValidationError{"--set", objection};
    });
}

void add_options(CLI::App& app, Options& options) {
    app.add_option("--run-dir", options.run_dirs,
                   "Directory that contains the run directories of the nodes; may be repeated")
        ->type_name("BASE")
        ->required();
    app.add_option_function<std::string>(
           "--for", [&options](const std::string& text) { options.length = duration_of("--for", text); },
           "Observe for this long (default: until Ctrl-C or SIGTERM)")
        ->type_name("DURATION");
    app.add_option("--record", options.record, "Write every announcement to this file, as one JSON object per line")
        ->type_name("FILE.jsonl");
    app.add_option("--marks", options.marks, "Read marks from this pipe or growing file (default: standard input)")
        ->type_name("FILE");
    app.add_option("--report", options.report,
                   "At the end, write what happened to this file, as a picture for a browser")
        ->type_name("FILE.html");
    add_set_options(app, options.set, *app.add_flag("--json", options.json, "Print the report as one JSON object"));
    app.footer(
        "A mark is a line such as \"kill alpha\" that says what is being done to a node: kill, term, stop, cut, pause "
        "or blackout, and then restart, cont or heal. With --set, \"join w1\" says that this host wants shards.\n"
        "Exit status: 0 if there were never two leaders and tokens only grew, 1 if not, 2 for wrong arguments or an "
        "error, 3 if no node led, if the nodes named a leader that was not heard, or if a kill or term ended no "
        "daemon. With --set, it is also 1 if a shard waited too "
        "long, or if the shares are uneven at the end.\n"
        "Example:\n"
        "  bellwether-observe --run-dir /tmp/bellwether-mesh-$UID/five/run --for 60s");
}

void print_report(const chaos::Observation& seen, const std::optional<chaos::SetReport>& set, bool json) {
    const auto& [history, report, nodes, begin, end, began_at] = seen;
    if (json) {
        auto object = chaos::to_json(history, report, begin);
        object["nodes"] = nodes.size();
        std::printf("%s\n", object.dump().c_str());
        return;
    }
    // The narrator has named each leader, but not the owners of a set. After an unsafe run, the exact times matter.
    if (set || !report.is_safe()) {
        std::printf(
            "\n%s",
            (set ? chaos::set_timeline(history, *set, begin) : chaos::timeline(history, report, begin)).c_str());
    }
    const std::string summary = set ? chaos::set_summary(history, report, *set) : chaos::summary(history, report);
    std::printf("\n%s observed for %.1f s\n%s", protocol::amount(nodes.size(), "node").c_str(),
                std::chrono::duration<double>{end - begin}.count(), summary.c_str());
}

// Opened at the beginning, so that a wrong path is not noticed at the end. Not open if there is no path.
std::ofstream open_for_writing(const std::string& path) {
    std::ofstream file;
    if (path.empty()) return file;
    file.open(path);
    if (!file) throw std::runtime_error{"cannot write " + path};
    return file;
}

int observe(const Options& options) {
    std::ofstream record = open_for_writing(options.record);
    std::ofstream picture = open_for_writing(options.report);
    const auto marks = options.marks.empty() ? std::make_unique<chaos::MarkSource>()
                                             : std::make_unique<chaos::MarkSource>(options.marks);
    const protocol::Time begin = client::now();
    const auto began_at = std::chrono::system_clock::now();
    chaos::Observer observer{options.run_dirs, record.is_open() ? &record : nullptr};
    chaos::Narrator narrator;
    const auto name_leaders = [&](protocol::Time now) {
        if (!options.json && options.set.shards == 0) std::cout << narrator.news(observer.history(), now) << std::flush;
    };
    observer.run(options.length ? begin + *options.length : protocol::never, *marks, [&] {
        name_leaders(client::now());
        return stop_asked != 0;
    });
    name_leaders(protocol::never);

    const protocol::Time end = client::now();
    const chaos::Report report = chaos::make_report(observer.history());
    const chaos::Observation seen{.history = observer.history(),
                                  .report = report,
                                  .nodes = observer.names(),
                                  .begin = begin,
                                  .end = end,
                                  .began_at = began_at};
    std::optional<chaos::SetReport> set;
    if (options.set.shards > 0) set = chaos::make_set_report(observer.history(), options.set, begin, end);
    print_report(seen, set, options.json);
    if (picture.is_open()) {
        picture << chaos::page_of(set ? chaos::drawing_of_set(seen, *set) : chaos::drawing_of(seen)) << std::flush;
        if (!picture) throw std::runtime_error{"cannot write " + options.report};
    }
    if (!report.is_safe()) return 1;
    if (report.elections.empty() || !observer.history().unheard().empty()) return 3;
    if (set && !set->is_good()) return 1;
    return observer.history().misses().empty() ? 0 : 3;
}

}  // namespace

int main(int argc, char** argv) {
    CLI::App app{"Subscribes to all nodes of a mesh, names each new leader, and reports gaps and faults at the end"};
    app.formatter(std::make_shared<bellwether::node::HelpFormatter>());
    Options options;
    add_options(app, options);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        std::ostringstream help;
        const int status = app.exit(error, help);
        std::cout << bellwether::node::fitted_help(help.str());
        return status == 0 ? 0 : 2;
    }
    struct sigaction action{};
    action.sa_handler = ask_to_stop;
    sigaction(SIGINT, &action, nullptr);
    sigaction(SIGTERM, &action, nullptr);
    try {
        return observe(options);
    } catch (const std::exception& error) {
        std::fprintf(stderr, "bellwether-observe: %s\n", error.what());
        return 2;
    }
}
