// bellwether forecast: tells what would happen if one more host died.
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/status/findings.hpp"
#include "tools/cli/status/outlook.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/screen.hpp"
#include "tools/cli/text/table.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/cli/text/words.hpp"

namespace bellwether::cli {

namespace {

struct ForecastOptions : ElectionOptions {
    std::chrono::milliseconds timeout{answer_timeout};
    bool is_for_one{};  // Of all elections only the given one.
    bool json{};
};

std::vector<std::string> elections_without_leader(const Json& status, const ForecastOptions& options) {
    std::vector<std::string> names;
    for (const Json& election : list_of(status, "elections")) {
        const std::string name = text_of(election, "name");
        const bool is_asked_for = !options.is_for_one || options.election.view() == name;
        if (is_asked_for && text_of(election, "leader").empty() && !is_idle(election)) names.push_back(name);
    }
    return names;
}

Json as_json(const Json& status, const Outlook& outlook, const std::vector<std::string>& without_leader) {
    Json deaths = Json::object();
    for (const HostDeath& death : outlook.deaths) {
        Json changes = Json::array();
        for (const Succession& change : death.changes) {
            changes.push_back({{"election", change.election},
                               {"leader", change.leader.empty() ? Json{} : Json(change.leader)},
                               {"next", change.next.empty() ? Json{} : Json(change.next)}});
        }
        deaths[death.host] = std::move(changes);
    }
    return {{"cluster", text_of(status, "cluster")},
            {"node", text_of(status, "node")},
            {"survivable_failures", outlook.survivable_failures},
            {"without_leader", without_leader},
            {"if_it_fails", std::move(deaths)}};
}

// "bravo leads default, jobs; no node leads backups"
Cell consequence(const HostDeath& death, const std::vector<std::string>& without_leader) {
    std::map<std::string, std::vector<std::string>> led;
    for (const Succession& change : death.changes) led[change.next].push_back(change.election);
    if (led.empty()) return without_leader.empty() ? "no change" : "still no node leads " + joined(without_leader);
    std::string text;
    for (const auto& [leader, elections] : led) {
        text += (text.empty() ? "" : "; ") + (leader.empty() ? "no node" : leader) + " leads " + joined(elections);
    }
    if (!led.contains("")) return text;
    return {text + (death.has_quorum ? "" : ", as no majority is left"), Colour::bad};
}

std::string as_text(const Json& status, const Outlook& outlook, const std::vector<std::string>& without_leader,
                    const Screen& screen) {
    const bool survives = without_leader.empty() && outlook.survivable_failures > 0;
    const std::string sentence =
        !without_leader.empty() ? ": no node leads " + joined(without_leader) + " now; `bellwether status` says why"
        : survives              ? " survives the failure of any " + amount(outlook.survivable_failures, "host")
                                : " may not survive the next failure";
    std::vector<Row> rows{heading({"IF IT FAILS", "THEN"})};
    for (const HostDeath& death : outlook.deaths) rows.push_back({death.host, consequence(death, without_leader)});
    return screen.show(text_of(status, "cluster") + sentence, survives ? Colour::good : Colour::bad) + "\n\n" +
           table(rows, screen);
}

int run_forecast(const ForecastOptions& options) {
    const auto answer = ask_status(locate_any_daemon(options.daemon), options.timeout);
    if (const auto* none = std::get_if<client::NoReply>(&answer)) throw Failure{exit_no_daemon, none->text};
    const Json& status = std::get<Json>(answer);
    if (options.is_for_one) {
        if (const std::string why = why_unknown({&status}, options.election); !why.empty()) {
            throw Failure{exit_unknown, why};
        }
    }
    const auto outlook = outlook_of(status, options.is_for_one ? std::optional{options.election} : std::nullopt);
    if (!outlook) {
        throw Failure{exit_unknown, "the daemon of version " + text_of(status, "version") +
                                        " does not say which nodes may lead: install a newer one"};
    }
    const std::vector<std::string> without_leader = elections_without_leader(status, options);
    if (options.json) {
        (void)print_line(json_line(as_json(status, *outlook, without_leader)));
    } else {
        (void)print_shown(as_text(status, *outlook, without_leader, Screen::of_output()));
    }
    return without_leader.empty() && outlook->survivable_failures > 0 ? exit_done : exit_no;
}

}  // namespace

void add_forecast(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<ForecastOptions>();
    CLI::App* forecast = app.add_subcommand("forecast", "Show which node would lead if a host failed now");
    add_election_options(*forecast, *options);
    add_duration(*forecast, "--timeout", options->timeout, "Wait up to this long for the answer");
    forecast->add_flag("--json", options->json, "Print one JSON object");
    forecast->footer(
        "Looks at all elections, or only at the one that --election names.\n"
        "Exit status: 0 if any one host may fail, 1 if the next failure may end a leadership or an election has no\n"
        "leader now, 4 if no daemon answered.\n"
        "Example: bellwether forecast || echo 'do not restart a host now'");
    forecast->callback([options, forecast, &exit_status] {
        options->is_for_one = forecast->count("--election") > 0;
        exit_status = run_forecast(*options);
    });
}

}  // namespace bellwether::cli
