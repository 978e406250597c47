// bellwether why: explains a change of leader.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config_error.hpp"
#include "node/config/strict_values.hpp"
#include "protocol/base/operand.hpp"
#include "protocol/base/types.hpp"
#include "protocol/jobs/pauses.hpp"
#include "protocol/status/workers.hpp"
#include "protocol/step/setup.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/history/history_events.hpp"
#include "tools/cli/history/history_reply.hpp"
#include "tools/cli/history/history_runs.hpp"
#include "tools/cli/history/history_tables.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/url_option.hpp"
#include "tools/cli/status/shard_table.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/json_line.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

struct WhyOptions : ElectionOptions {
    std::uint64_t term{};
    bool has_election_argument{};
    bool json{};
};

const Json* change_to(const std::vector<Json>& changes, std::uint64_t term) {
    const auto found =
        std::ranges::find_if(changes, [&](const Json& change) { return number_of(change, "term") == term; });
    return found == changes.end() ? nullptr : &*found;
}

std::string why_not_found(const HistoryReply& reply, const WhyOptions& options) {
    if (reply.changes.empty()) return why_empty(reply, options.election);
    const std::string missing =
        "no change to term " + std::to_string(options.term) + " is on record for election " + options.election.str();
    const std::uint64_t term = options.term / 1000;  // Of a token.
    if (change_to(reply.changes, term) != nullptr) {
        return missing + "; for the token " + std::to_string(options.term) + ", ask for term " + std::to_string(term);
    }
    return missing + "; `bellwether history` lists them";
}

// The history tells why the last leader went. Only the status knows that none can follow; "" if one can.
std::string why_none_follows(const Source& source, const protocol::ElectionName& name) {
    const auto reply = read_status(source, answer_timeout);
    const protocol::ElectionStatus* election = reply ? reply->status.find(name) : nullptr;
    if (election == nullptr || election->leader != protocol::nobody) return "";
    if (const protocol::PauseStatus* pause = reply->status.pause_of(*election))
        return protocol::jobs::pause_text(*pause);
    if (reply->status.is_scheduled(*election)) {
        return name.str() + " is a scheduled job, and needs no leader between its runs: `bellwether status` shows " +
               "how the last one ended";
    }
    if (has_candidate(*election)) return "";
    if (reply->status.voter && !reply->status.quorum_linked) {
        return reply->status.name +
               " reaches no majority of the voters, and a leader needs one; `bellwether status` says what to do";
    }
    return reply->status.name + " hears no node that may lead now, and may not lead itself: " + election->hindrance;
}

bool names_a_set(const Source& source, const protocol::ElectionName& name) {
    const auto reply = read_status(source, answer_timeout);
    return reply && reply->status.set_named(name) != nullptr;
}

bool is_fault(const Json& change) {
    return !change.value("planned", true) || was_work_killed(change) || change.contains("process_died");
}

void show_earlier_fault(const Json& fault) {
    (void)print_shown("\nThe last fault before that:\n" + explanation(fault, Screen::of_output()));
}

bool is_plain_end(const Json& change) { return text_of(change, "cause") == "session_ended" && !is_fault(change); }

// A caller may get the token after a crash only to give it up at once. The crash is then what a person asks about.
std::optional<Json> fault_before_brief_holders(const Source& source, const protocol::ElectionName& election) {
    const std::vector<Json> changes = ask_history(source, election).changes;
    for (std::size_t i = changes.size(); i > 1 && is_plain_end(changes[i - 1]); --i) {
        const Json& end = changes[i - 1];
        const Json& beginning = changes[i - 2];
        // A change with a leader is dated when that leader began.
        const std::uint64_t gap_ms = text_of(end, "leader").empty() ? 0 : number_of(end, "gap_us") / 1000;
        const std::chrono::milliseconds held{
            static_cast<std::int64_t>(number_of(end, "unix_ms") - gap_ms - number_of(beginning, "unix_ms"))};
        if (held >= protocol::usual_trial) break;
        if (is_fault(beginning)) return beginning;
    }
    return std::nullopt;
}

// The last event of the set. The return of its shards may have followed the fault that a person asks about.
void explain_set(const std::vector<Json>& changes, const WhyOptions& options) {
    if (options.term != 0) {
        throw Failure{exit_no, "each shard has terms of its own: " +
                                   ask_for_one_shard(options.election.str(), number_of(changes.back(), "shards"))};
    }
    if (options.json) return (void)print_line(json_line(changes.back()));
    const std::vector<Json> events = as_events(changes);
    const auto fault = std::ranges::find_last_if(events, is_fault);
    (void)print_shown(explanation(events.back(), Screen::of_output()));
    if (fault.size() > 1) show_earlier_fault(fault.front());
}

// Of a scheduled job: the run of that term, or the last one. Returns whether there is one.
bool explain_run(const Source& source, const WhyOptions& options) {
    const auto reply = read_status(source, answer_timeout);
    if (!reply || !std::ranges::contains(reply->status.jobs, options.election, &protocol::JobStatus::election))
        return false;
    std::vector<Json> runs = with_runs(ask_history(source, options.election).changes, source);
    std::erase_if(runs, [&](const Json& run) {
        return !is_run(run) || (options.term != 0 && number_of(run, "term") != options.term);
    });
    if (runs.empty()) return false;
    (void)print_shown(explanation(runs.back(), Screen::of_output()));
    if (options.term != 0) return true;
    const auto& pauses = reply->status.pauses;
    const auto pause = std::ranges::find(pauses, options.election, &protocol::PauseStatus::name);
    if (pause != pauses.end()) (void)print_line(node::printable(protocol::jobs::pause_text(*pause)));
    (void)print_line(options.election.str() +
                     " is a scheduled job, and needs no leader between its runs: `bellwether jobs " +
                     protocol::operand(options.election.str()) + "` lists them");
    return true;
}

int explain(const Source& source, const WhyOptions& options) {
    if (!options.json && explain_run(source, options)) return exit_done;
    // The name of a set may have been led without shards before.
    HistoryReply reply = names_a_set(source, options.election)
                             ? HistoryReply{}
                             : ask_history(source, options.election, protocol::Term{options.term});
    if (reply.changes.empty() && options.term != 0) {  // It may be a token.
        reply = ask_history(source, options.election, protocol::Term{options.term / 1000});
    }
    // To say what there is instead: other terms, or else other elections, for which the daemon reads all that it has.
    if (reply.changes.empty() && options.term != 0) reply = ask_history(source, options.election, protocol::Term{});
    if (reply.changes.empty()) reply = ask_history(source, options.election);
    if (!reply.changes.empty() && text_of(reply.changes.back(), "election") != options.election.view()) {
        explain_set(reply.changes, options);
        if (const std::string silence = about_silence(reply); !silence.empty()) run::say(silence);
        return exit_done;
    }
    const Json* change = options.term != 0       ? change_to(reply.changes, options.term)
                         : reply.changes.empty() ? nullptr
                                                 : &reply.changes.back();
    if (change == nullptr) throw Failure{exit_no, why_not_found(reply, options)};
    if (options.json) {
        (void)print_value(json_line(*change));
    } else {
        (void)print_shown(explanation(*change, Screen::of_output()));
        const std::string obstacle =
            text_of(*change, "leader").empty() ? why_none_follows(source, options.election) : "";
        if (!obstacle.empty()) (void)print_line(node::printable(obstacle));
        if (options.term == 0 && is_plain_end(*change)) {
            if (const auto fault = fault_before_brief_holders(source, options.election)) show_earlier_fault(*fault);
        }
    }
    if (const std::string silence = about_silence(reply); !silence.empty()) run::say(silence);
    return exit_done;
}

// A person who names no election often means a service, so this names the one whose leader has changed last.
void point_to_other_work(const Source& source) {
    const auto reply = read_status(source, answer_timeout);
    const protocol::ElectionStatus* usual = reply ? reply->status.find(protocol::ElectionName{}) : nullptr;
    if (usual == nullptr) return;
    const protocol::ElectionStatus* last = nullptr;
    for (const protocol::ElectionStatus& each : reply->status.elections) {
        if (&each == usual || !each.unchanged_for || each.reason == protocol::Reason::unknown ||
            reply->status.is_scheduled(each))
            continue;
        if (last == nullptr || *each.unchanged_for < *last->unchanged_for) last = &each;
    }
    if (last == nullptr) return;
    const std::string name = last->set.empty() ? last->name.str() : last->set;
    // A node that starts learns of all leaders within a moment, however old they are.
    const bool is_later =
        usual->unchanged_for && *last->unchanged_for + std::chrono::seconds{1} < *usual->unchanged_for;
    const std::string opening = is_later ? '"' + name + "\" has had a change of leader since then; see"
                                         : "this explains only the election \"default\"; name other work, as in";
    run::say(opening + " `bellwether why --election " + name + '`');
}

// A number is the term and any other word is the election, in either order.
void take_term_or_election(const CLI::App& why, const std::string& word, WhyOptions& options) {
    if (std::string number = word; node::make_decimal(number).empty()) {
        if (options.term != 0) {
            throw CLI::ValidationError{"TERM",
                                       "give only one; if a number is the name of the election, use --election"};
        }
        const std::string objection = CLI::Range(std::uint64_t{1}, protocol::max_term.value)(number);
        if (!objection.empty()) throw CLI::ValidationError{"TERM", objection};
        (void)CLI::detail::lexical_cast(number, options.term);
        return;
    }
    if (options.has_election_argument || why.count("--election") > 0) {
        throw CLI::ValidationError{"TERM", '"' + word + "\" is no whole number, and the election is named already"};
    }
    options.election = parse_election("ELECTION", word);
    options.has_election_argument = true;
}

}  // namespace

void add_why(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<WhyOptions>();
    CLI::App* why = app.add_subcommand("why", "Explain why the leader changed, as all nodes that answer know it");
    const auto take = [why, &taken = *options](const std::string& word) { take_term_or_election(*why, word, taken); };
    why->add_option_function<std::string>("ELECTION", take, "The same as --election, but a number is a TERM")
        ->type_name("");
    why->add_option_function<std::string>("TERM", take, "The term that began with the change (default: the last one)")
        ->type_name("");
    add_election_options(*why, *options);
    add_url_option(*why);
    why->add_flag("--json", options->json, "Print the change as one JSON object");
    why->footer(
        "What happened to a host that is gone is known when its daemon runs again.\n"
        "With the name of a set of shards, it explains the last move in that set, and the last fault.\n"
        "Exit status: 1 if there is no such change or this host is a worker, 4 if no daemon answered or this user may "
        "not ask it.\n"
        "Examples:\n"
        "  bellwether why\n"
        "  bellwether why backups 17");
    why->callback([options, why, &exit_status] {
        const bool is_bare = !names_election(*why) && !options->json;
        exit_status = with_source(*why, options->daemon, history_timeout, [&](const Source& source) {
            const int status = explain(source, *options);
            if (is_bare) point_to_other_work(source);
            return status;
        });
    });
}

}  // namespace bellwether::cli
