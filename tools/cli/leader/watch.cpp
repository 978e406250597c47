// bellwether watch: prints each change of the leader, or tells it to a command.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <poll.h>
#include <zmq.hpp>

#include "client/clock.hpp"
#include "client/control.hpp"
#include "client/locate.hpp"
#include "client/watch.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/leader/watch_changes.hpp"
#include "tools/cli/leader/watch_command.hpp"
#include "tools/cli/leader/watch_line.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/cli/text/terminal.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

constexpr std::chrono::milliseconds look_interval{200};
constexpr std::chrono::milliseconds short_look_interval{20};  // While a command runs.
constexpr std::chrono::milliseconds time_for_first_word{1500};  // A daemon repeats what it knows every second.

struct WatchOptions : ElectionOptions {
    bool all{};
    bool json{};
    bool leader_topic{};
    std::uint64_t count{};  // 0 means no limit.
    std::string command;
    std::chrono::milliseconds command_timeout{std::chrono::minutes{1}};

    // All nodes of a mesh name the same leader. But a command acts for one node, and a deadline holds for one.
    [[nodiscard]] bool takes_any_node() const { return command.empty() && !leader_topic && daemon.node.empty(); }
};

void say_once(bool& said, const std::string& what) {
    if (!said) run::say(what + "; waiting for it");
    said = true;
}

void wait_for_a_signal(std::chrono::milliseconds at_most) {
    (void)::poll(nullptr, 0, static_cast<int>(at_most.count()));
}

// Returns the run directory of the chosen daemon, whether it runs or not. Throws NoAccess if this user may not ask it.
std::filesystem::path find_daemon(const WatchOptions& options, bool& said) {
    auto run_dir = options.takes_any_node() ? locate_any_daemon(options.daemon) : locate_daemon(options.daemon);
    if (const auto hindrance = client::why_not_reachable(run_dir)) {
        if (hindrance->why == client::NoReply::Why::forbidden) throw NoAccess{hindrance->text};
        say_once(said, hindrance->text);
    }
    return run_dir;
}

// Waits until the run directory of the daemon is known. Returns nothing if the wait was interrupted or the reader of
// the output has ended. Once the directory is known, the Watch itself waits for the daemon.
std::optional<std::filesystem::path> await_daemon(const WatchOptions& options) {
    bool refused = false;
    for (bool said = false; !interrupted() && !is_output_closed(); wait_for_a_signal(look_interval)) {
        try {
            return find_daemon(options, said);
        } catch (const NoAccess&) {
            // A starting daemon creates its sockets a moment before it gives the group access to them, so try once
            // more.
            if (std::exchange(refused, true)) throw;
        } catch (const Failure& failure) {
            refused = false;
            if (failure.status != exit_no_daemon) throw;
            say_once(said, failure.what());
        }
    }
    return std::nullopt;
}

std::string line_of(const client::News& news, bool json) {
    if (json) return line_for_programs(news);
    return news.kind == client::News::Kind::repeated ? "" : line_for_people(news, time_of_day());
}

// Says once that the daemon does not know the election. It may come to know it, or the name is an error.
class Doubt {
public:
    Doubt(const client::Watch& watch, const std::filesystem::path& run_dir, const WatchOptions& options)
        : watch_{watch}, run_dir_{run_dir}, election_{options.election}, is_over_{options.all} {}

    void look() {
        if (is_over_ || client::now() < next_look_) return;
        next_look_ = client::now() + time_for_first_word;
        is_over_ = watch_.belief(election_) != nullptr;
        if (is_over_ || client::why_not_reachable(run_dir_)) return;
        const auto reply = read_status(run_dir_, answer_timeout);
        const std::string why = reply ? why_unknown({&reply->status}, election_) : "";
        if (!why.empty()) say_once(is_over_, why);
    }

private:
    const client::Watch& watch_;
    const std::filesystem::path& run_dir_;
    const protocol::ElectionName election_;
    bool is_over_;
    protocol::Time next_look_ = client::now() + time_for_first_word;
};

client::Watch subscribe(zmq::context_t& context, const std::filesystem::path& run_dir, const WatchOptions& options) {
    return {context, run_dir, options.leader_topic ? client::Topic::leader : client::Topic::view,
            options.all ? std::nullopt : std::optional{options.election}};
}

// If the daemon in `run_dir` has ended, returns another node of its mesh that the options allow.
std::optional<std::filesystem::path> replacement_for(const std::filesystem::path& run_dir,
                                                     const WatchOptions& options) {
    if (!options.takes_any_node()) return std::nullopt;
    const auto nodes =
        options.daemon.run_dir.empty() ? client::nodes_here() : client::nodes_here(options.daemon.run_dir);
    if (std::ranges::contains(nodes, run_dir)) return std::nullopt;
    for (const std::filesystem::path& other : nodes) {
        if (other.parent_path() == run_dir.parent_path() && !client::why_not_reachable(other)) return other;
    }
    return std::nullopt;
}

int print_changes(zmq::context_t& context, std::filesystem::path run_dir, const WatchOptions& options) {
    client::Watch watch = subscribe(context, run_dir, options);
    Doubt doubt{watch, run_dir, options};
    for (std::uint64_t printed = 0; !interrupted();) {
        const auto news = watch.next(look_interval);
        doubt.look();
        if (is_output_closed()) return exit_done;
        if (const auto other = news ? std::nullopt : replacement_for(run_dir, options)) {
            run::say("the daemon of " + run_dir.filename().string() + " has ended; now watching " +
                     other->filename().string());
            run_dir = *other;
            watch = subscribe(context, run_dir, options);
        }
        const std::string line = news ? line_of(*news, options.json) : "";
        if (line.empty()) continue;
        if (!print_value(line) || ++printed == options.count) return exit_done;
    }
    return exit_interrupted;
}

// Waits for news until something is due, and then reads all that has come meanwhile.
void hear_news(client::Watch& watch, WatchChanges& changes, std::chrono::milliseconds at_most) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(changes.due() - client::now());
    auto wait = std::clamp(left, std::chrono::milliseconds{0}, at_most);
    while (const auto news = watch.next(std::exchange(wait, std::chrono::milliseconds{0}))) changes.hear(*news);
}

int execute_at_changes(zmq::context_t& context, const std::filesystem::path& run_dir, const WatchOptions& options) {
    client::Watch watch = subscribe(context, run_dir, options);
    Doubt doubt{watch, run_dir, options};
    WatchCommand command{options.command, options.command_timeout};
    WatchChanges changes;
    if (!options.all) {
        changes.expect({.cluster = run_dir.parent_path().filename().string(),
                        .election = options.election,
                        .node = run_dir.filename().string()},
                       client::now());
    }
    for (std::uint64_t started = 0; !interrupted();) {
        hear_news(watch, changes, command.is_running() ? short_look_interval : look_interval);
        doubt.look();
        command.look(client::now());
        if (command.is_running()) continue;
        if (options.count > 0 && started == options.count) return exit_done;
        if (const auto change = changes.next(client::now())) {
            command.start(environment_of(*change, run_dir.string()), client::now());
            ++started;
        }
    }
    return exit_interrupted;
}

int run_watch(const WatchOptions& options) {
    catch_interrupts();
    const auto run_dir = await_daemon(options);
    if (!run_dir) return interrupted() ? exit_interrupted : exit_done;

    zmq::context_t context;
    return options.command.empty() ? print_changes(context, *run_dir, options)
                                   : execute_at_changes(context, *run_dir, options);
}

}  // namespace

void add_watch(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<WatchOptions>();
    CLI::App* watch = app.add_subcommand("watch", "Show the leader, and a line for each change, until Ctrl-C");
    add_election_options(*watch, *options);
    add_election_argument(*watch, options->election);
    watch->add_flag("--all", options->all, "Watch all elections");
    CLI::Option* json = watch->add_flag(
        "--json", options->json, "Print every announcement, including repeated ones, as one JSON object per line");
    watch->add_flag("--leader-topic", options->leader_topic,
                    "Also receive deadlines, which --json shows. Delays a planned hand-over by up to 3 heartbeats");
    watch->add_option("--count", options->count, "Stop after this many lines, or after this many runs of the command")
        ->type_name("N");
    watch
        ->add_option("--exec", options->command,
                     "Instead of printing, run this shell command now and after each change")
        ->type_name("CMD")
        ->excludes(json);
    add_duration(*watch, "--exec-timeout", options->command_timeout, "Stop a command that takes longer than this");
    watch->footer(
        "The command of --exec finds the present state in BELLWETHER_LEADER (empty if no leader is known), "
        "BELLWETHER_IS_LEADER (true if this host leads, or false), BELLWETHER_TOKEN, BELLWETHER_REASON, "
        "BELLWETHER_ELECTION, BELLWETHER_METADATA (JSON), BELLWETHER_NODE, BELLWETHER_CLUSTER and BELLWETHER_RUN_DIR. "
        "It never runs twice at a time: after a slow one, only the newest state is told. One that fails is reported "
        "and not repeated. To do the leader's work, use bellwether run.\n"
        "Waits for a daemon that does not run yet, and "
        "finds it again after a restart. If several nodes of one mesh run on this host, it watches any that runs; "
        "--exec and --leader-topic then need "
        "--node.\n"
        "Exit status: 0 after --count, 130 after Ctrl-C, 4 if this user may not ask the daemon.\n"
        "Examples:\n"
        "  bellwether watch --all\n"
        "  bellwether watch --exec 'logger \"${BELLWETHER_LEADER:-no node} leads $BELLWETHER_ELECTION\"'");
    watch->callback([options, &exit_status] { exit_status = run_watch(*options); });
}

}  // namespace bellwether::cli
