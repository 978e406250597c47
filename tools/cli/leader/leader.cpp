// bellwether leader: prints the name of the leader, for scripts.
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <poll.h>
#include <zmq.hpp>

#include "client/clock.hpp"
#include "client/control.hpp"
#include "client/watch.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/leader/format.hpp"
#include "tools/cli/leader/watch_line.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::cli {

namespace {

// A running daemon sends what it knows as soon as a process subscribes.
constexpr std::chrono::milliseconds first_word_timeout{1000};
constexpr int look_interval_ms = 50;  // While there is no daemon.

struct LeaderOptions : ElectionOptions {
    std::chrono::milliseconds wait{};
    bool json{};
    std::string format{"{leader}"};
};

int print_leader(const client::News& news, const LeaderOptions& options) {
    (void)print_value(options.json ? line_for_programs(news) : filled(options.format, line_for_programs(news)));
    return exit_done;
}

// A node sends no announcement for an election that it does not know.
std::string why_silent(const std::filesystem::path& run_dir, const protocol::ElectionName& election) {
    const auto answer = read_status(run_dir, answer_timeout);
    if (!answer) return answer.error().text;
    const std::string why = why_unknown({&answer->status}, election);
    return why.empty() ? "no announcement received for the election " + election.str() : why;
}

std::string lack_in_words(protocol::Reason reason) {
    switch (reason) {
        case protocol::Reason::unknown: return "this node has heard of no leader yet";
        case protocol::Reason::no_quorum: return "this node knows no leader, and reaches no majority of the voters";
        case protocol::Reason::lease_lost:
            return "this node knows no leader, because the lease of the last one has ended";
        case protocol::Reason::session_ended:
            return "this node knows no leader, because the process that led has ended";
        default:
            return "this node knows no leader, because the last one has given up the lead (" +
                   std::string{to_string(reason)} + ")";
    }
}

// A set of shards with a table in the file is announced as an election that has never had a leader.
std::string why_no_leader(const std::filesystem::path& run_dir, const protocol::Announcement& said) {
    if (said.reason == protocol::Reason::unknown && said.election != protocol::ElectionName{}) {
        const auto reply = read_status(run_dir, answer_timeout);
        if (reply && reply->status.set_named(said.election) != nullptr) {
            return why_unknown({&reply->status}, said.election);
        }
    }
    if (said.reason == protocol::Reason::lease_lost) {
        const auto reply = read_status(run_dir, answer_timeout);
        const protocol::ElectionStatus* election = reply ? reply->status.find(said.election) : nullptr;
        if (election != nullptr && election->unheard_leader != protocol::nobody) {
            return "this node knows no leader, but other voters support " +
                   reply->status.name_of(election->unheard_leader) + ", which it does not hear";
        }
    }
    return lack_in_words(said.reason);
}

std::filesystem::path find_daemon(const DaemonOptions& options) {
    auto run_dir = locate_any_daemon(options);
    const auto hindrance = client::why_not_reachable(run_dir);
    if (!hindrance) return run_dir;
    if (hindrance->why == client::NoReply::Why::forbidden) throw NoAccess{hindrance->text};
    throw Failure{exit_no_daemon, hindrance->text};
}

// Waits for a daemon that does not run yet.
std::filesystem::path find_daemon_by(protocol::Time deadline, const DaemonOptions& options) {
    for (bool was_refused = false;; (void)::poll(nullptr, 0, look_interval_ms)) {
        try {
            return find_daemon(options);
        } catch (const NoAccess&) {
            // A starting daemon creates its sockets a moment before it gives the group access to them, so try once
            // more.
            if (std::exchange(was_refused, true) || client::now() >= deadline) throw;
        } catch (const Failure& missing) {
            if (missing.status != exit_no_daemon || client::now() >= deadline) throw;
        }
    }
}

int run_leader(const LeaderOptions& options) {
    check_format(options.format);
    const protocol::Time begin = client::now();
    const auto run_dir = find_daemon_by(begin + options.wait, options.daemon);
    zmq::context_t context;
    client::Watch watch{context, run_dir, client::Topic::view, options.election};
    std::optional<client::News> last;
    const protocol::Time subscribed = client::now();
    for (;;) {
        const protocol::Time deadline =
            last ? begin + options.wait : std::max(begin + options.wait, subscribed + first_word_timeout);
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - client::now());
        auto news = left.count() > 0 ? watch.next(left) : std::nullopt;
        if (!news && !last) throw Failure{exit_unknown, why_silent(run_dir, options.election)};
        if (!news) throw Failure{exit_unknown, why_no_leader(run_dir, last->announcement)};
        if (news->is_known()) return print_leader(*news, options);
        last = std::move(news);
    }
}

}  // namespace

void add_leader(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<LeaderOptions>();
    CLI::App* leader = app.add_subcommand("leader", "Print the name of the leader; exit status 3 if none is known");
    add_election_options(*leader, *options);
    add_election_argument(*leader, options->election);
    add_duration(*leader, "--wait", options->wait,
                 "Wait up to this long for a leader, and for a daemon that does not run yet");
    CLI::Option* json = leader->add_flag("--json", options->json, "Print the whole announcement as one JSON object");
    leader
        ->add_option(
            "--format", options->format,
            "In place of --json: print this text, with {leader}, {token}, {metadata.KEY} and other fields filled in")
        ->type_name("TEXT")
        ->excludes(json);
    leader->footer(
        "--format accepts every field of an announcement (--json shows them), and values in tables as "
        "{metadata.http.url}.\n"
        "Exit status: 0 if a leader is known; 3 if none is, if its metadata has no such KEY, or if the daemon does not "
        "answer; 4 if no daemon runs or this user may not ask it.\n"
        "Examples:\n"
        "  bellwether leader --wait 10s\n"
        "  curl $(bellwether leader --format '{metadata.api}')/health");
    leader->callback([options, &exit_status] { exit_status = run_leader(*options); });
}

}  // namespace bellwether::cli
