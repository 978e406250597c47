// bellwether history: lists the changes of leader that the nodes remember.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "node/config/values.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/history/history_events.hpp"
#include "tools/cli/history/history_reply.hpp"
#include "tools/cli/history/history_runs.hpp"
#include "tools/cli/history/history_tables.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/url_option.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

using std::chrono::milliseconds;

constexpr std::size_t usual_lines = 20;
constexpr protocol::Duration longest = std::chrono::hours{24 * 3650};

struct HistoryOptions : ElectionOptions {
    bool of_one_election{};
    std::optional<protocol::Duration> since;
    bool json{};
};

protocol::Duration parse_since(const std::string& text) {
    const auto parsed = node::parse_duration(text);
    if (parsed) return std::min(*parsed, longest);
    if (parsed.error().why == node::too_long_a_duration) return longest;
    throw CLI::ValidationError{"--since", '"' + text + R"(" is no time span: write one like "90m", "12h" or "7d")"};
}

void drop_older_than(protocol::Duration since, std::vector<Json>& changes) {
    const auto now = std::chrono::duration_cast<milliseconds>(std::chrono::system_clock::now().time_since_epoch());
    const milliseconds first = now - std::chrono::duration_cast<milliseconds>(since);
    std::erase_if(changes, [&](const Json& change) {
        return static_cast<std::int64_t>(number_of(change, "unix_ms")) < first.count();
    });
}

std::optional<protocol::ElectionName> chosen_election(const HistoryOptions& options) {
    return options.of_one_election ? std::optional{options.election} : std::nullopt;
}

// Returns the lines of the table, and how many earlier ones are left out.
std::pair<std::vector<Json>, std::size_t> lines_to_show(std::vector<Json> changes, const HistoryOptions& options) {
    if (options.since) drop_older_than(*options.since, changes);
    changes = as_events(changes);
    const std::size_t left_out = options.since || changes.size() <= usual_lines ? 0 : changes.size() - usual_lines;
    changes.erase(changes.begin(), changes.begin() + static_cast<std::ptrdiff_t>(left_out));
    return {std::move(changes), left_out};
}

void print_for_people(const HistoryReply& reply, const Source& source, const HistoryOptions& options) {
    const auto shown = [&](std::vector<Json> all) { return lines_to_show(std::move(all), options).first; };
    const auto [changes, left_out] = lines_to_show(with_runs(reply.changes, source, shown), options);
    if (changes.empty()) {
        const bool are_all_older = options.since && !reply.elections.empty();
        return run::say(are_all_older ? "no change of leader in that time"
                                      : why_empty(reply, chosen_election(options)));
    }
    (void)print_shown(history_table(changes, Screen::of_output()));
    if (left_out > 0) run::say(std::to_string(left_out) + " earlier changes are left out; see them with --since 365d");
}

int show_history(const Source& source, const HistoryOptions& options) {
    HistoryReply reply = ask_history(source, chosen_election(options));
    if (options.json) {
        if (options.since) drop_older_than(*options.since, reply.changes);
        for (const Json& change : reply.changes) {
            if (!print_value(json_line(change))) return exit_done;
        }
    } else {
        print_for_people(reply, source, options);
    }
    if (const std::string silence = about_silence(reply); !silence.empty()) run::say(silence);
    return exit_done;
}

}  // namespace

void add_history(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<HistoryOptions>();
    CLI::App* history = app.add_subcommand("history", "List the changes of leader, as all nodes that answer know them");
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): it loses track of the copy that CLI11 owns.
    history
        ->add_option_function<std::string>(
            "--since", [options](const std::string& text) { options->since = parse_since(text); },
            "List all changes of the last 12h, 7d or the like (default: the last 20 changes; with --json, all)")
        ->type_name("DURATION");
    add_election_options(*history, *options);
    add_url_option(*history);
    add_election_argument(*history, options->election);
    CLI::Option* election = history->get_option("--election");
    election->default_str("")->description("Only the changes of this election or set of shards (default: of all)");
    history->add_flag("--json", options->json, "Print each change as one JSON object and line, the oldest first");
    history->footer(
        "`bellwether why TERM` explains one of them. Shards that one cause has moved are one line, with the longest "
        "gap, and so is work that fails again and again. A line of a scheduled job is one run, with its result.\n"
        "Exit status: 0 if the list was printed, 1 if this host is a worker, 4 if no daemon answered.\n"
        "Example:\n"
        "  bellwether history --since 1d");
    history->callback([options, history, &exit_status] {
        options->of_one_election = names_election(*history);
        exit_status = with_source(*history, options->daemon, history_timeout,
                                  [&](const Source& source) { return show_history(source, *options); });
    });
}

}  // namespace bellwether::cli
