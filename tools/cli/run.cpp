// bellwether run: runs a command only while this host leads.
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <zmq.hpp>

#include "client/clock.hpp"
#include "client/control.hpp"
#include "node/os/descriptor.hpp"
#include "node/os/time_zone.hpp"
#include "protocol/jobs/slot.hpp"
#include "protocol/wording.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/options/session_options.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/run/check_process.hpp"
#include "tools/run/say.hpp"
#include "tools/run/signals.hpp"
#include "tools/run/supervisor.hpp"

namespace bellwether::cli {

namespace {

using namespace std::chrono_literals;
using run::Outcome;

constexpr protocol::Duration daemon_look_interval = 200ms;  // While there is no daemon.
constexpr protocol::Duration default_wait_for_slot = 1min;
constexpr protocol::Duration usual_grace = 5s;

struct RunOptions : ElectionOptions {
    std::optional<protocol::Duration> grace;
    std::optional<protocol::Duration> wait;
    bool restart{};
    bool again{};
    std::uint16_t shards{};
    std::string check;
    std::chrono::milliseconds check_interval{node::HealthCheck{}.interval / 1ms};
    std::optional<protocol::Duration> check_timeout;
    SessionOptions session;
    std::vector<std::string> command;
    std::vector<std::string> misplaced;  // Words of the command that were given before the --.
};

// cron mails whatever a job prints.
bool is_quiet(const RunOptions& options) {
    return options.session.once && !options.again && ::isatty(STDERR_FILENO) == 0;
}

int status_of(const Outcome& outcome) {
    switch (outcome.kind) {
        case Outcome::Kind::ended: return run::as_a_shell_says(outcome.wait_status);
        case Outcome::Kind::told_off: return 128 + outcome.wait_status;
        case Outcome::Kind::skipped: return exit_done;
        case Outcome::Kind::checked:
        case Outcome::Kind::not_led: return exit_run_not_led;
        case Outcome::Kind::refused: return exit_run_bad_call;
        case Outcome::Kind::lost:
        case Outcome::Kind::broken: break;
    }
    return exit_run_lost;
}

// Returns the signal, sent or typed, that made `run` end; 0 if there was none.
int signal_of(const Outcome& outcome) {
    if (outcome.kind == Outcome::Kind::told_off) return outcome.wait_status;
    const bool was_told = outcome.was_told_to_end && outcome.kind == Outcome::Kind::ended;
    return was_told && WIFSIGNALED(outcome.wait_status) ? WTERMSIG(outcome.wait_status) : 0;
}

// A shell script continues its loop after any exit status, and stops only if a program dies of the signal itself; the
// shell shows both as the same status. If Ctrl-C was typed while the command had the terminal, the script has not
// received the signal either, so send it to the whole group.
void die_if_told(const Outcome& outcome) {
    const int signal = signal_of(outcome);
    if (signal != SIGINT && signal != SIGTERM) return;
    std::signal(signal, SIG_DFL);
    ::kill(outcome.was_typed ? 0 : ::getpid(), signal);
}

Outcome told_off(int signal) { return {.kind = Outcome::Kind::told_off, .wait_status = signal}; }

// Returns the signal that ended the wait, if there was one.
std::optional<int> pause_for(protocol::Duration span, const run::Signals& signals) {
    pollfd item{.fd = signals.fd(), .events = POLLIN, .revents = 0};
    for (const protocol::Time end = client::now() + span;;) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - client::now()).count();
        if (left <= 0 || ::poll(&item, 1, static_cast<int>(left)) <= 0) return std::nullopt;
        if (const auto signal = signals.next(); signal && signals.ends_a_wait(*signal)) return signal;
    }
}

run::Program program_of(const RunOptions& options, const std::filesystem::path& run_dir) {
    run::Program program{.words = options.command,
                         .environment = {{"BELLWETHER_ELECTION", options.election.str()},
                                         {"BELLWETHER_NODE", run_dir.filename().string()},
                                         {"BELLWETHER_RUN_DIR", run_dir.string()}}};
    if (const auto& once = options.session.once) {
        const auto slot = protocol::jobs::Slot::at(*once->time, once->per, *once->utc_offset);
        const auto begin = slot.local_begin(*client::once_per(once->per, slot.begin).utc_offset);
        program.environment.emplace_back("BELLWETHER_SLOT", std::to_string(begin.time_since_epoch().count()));
        program.time_to_finish = options.grace.value_or(usual_grace);  // No other host waits to take over.
    }
    return program;
}

std::optional<node::HealthCheck> check_of(const RunOptions& options) {
    if (options.check.empty()) return std::nullopt;
    node::HealthCheck check{.command = options.check, .interval = options.check_interval};
    check.timeout = options.check_timeout.value_or(std::min(check.timeout, check.interval));
    return check;
}

// Returns the limit as it was, for the commands.
rlimit make_room_for_shards(std::uint16_t shards) {
    const rlim_t needed = 64 + 5 * rlim_t{shards};
    rlimit before{};
    (void)::getrlimit(RLIMIT_NOFILE, &before);
    const rlimit raised{.rlim_cur = std::max(before.rlim_cur, needed), .rlim_max = before.rlim_max};
    if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) return before;
    throw Failure{exit_bad_call,
                  "so many shards need " + std::to_string(needed) + " descriptors: raise the limit with ulimit -n"};
}

std::vector<run::Supervisor::Work> for_each_shard(run::Supervisor::Work work, std::uint16_t shards) {
    work.program.descriptors = make_room_for_shards(shards);
    work.plan.shards = shards;
    std::vector<run::Supervisor::Work> all(shards, work);
    for (std::uint16_t shard = 0; shard < shards; ++shard) {
        auto& [program, plan] = all[shard];
        plan.shard = shard;
        program.environment.insert(program.environment.end(), {{"BELLWETHER_ELECTION", plan.name().str()},
                                                               {"BELLWETHER_SHARD", std::to_string(shard)},
                                                               {"BELLWETHER_SHARDS", std::to_string(shards)}});
    }
    run::say("waiting to lead a share of the " + protocol::amount(shards, "shard") + " of " + work.plan.election.str());
    return all;
}

Outcome lead_and_run(const RunOptions& options, const std::filesystem::path& run_dir, protocol::Time lead_before) {
    // If SIGCHLD is ignored, as some programs leave it for their children, the end of the command would go unnoticed.
    std::signal(SIGCHLD, SIG_DFL);
    // The program remembers the present signal settings for the command.
    const run::Supervisor::Work work{program_of(options, run_dir),
                                     {.run_dir = run_dir,
                                      .election = options.election,
                                      .grace = options.grace.value_or(usual_grace),
                                      .lead_before = lead_before,
                                      .priority = options.session.priority,
                                      .metadata = options.session.metadata,
                                      .once = options.session.once,
                                      .is_quiet = is_quiet(options),
                                      .is_service = options.restart}};
    if (options.shards == 0) return run::Supervisor{{work}, check_of(options)}.run();
    Outcome outcome = run::Supervisor{for_each_shard(work, options.shards), check_of(options)}.run();
    // No shard has waited until its last words were read. The answer to a later question shows that they were.
    (void)read_status(run_dir, 1s);
    return outcome;
}

// With --restart, a session waits for a daemon that has its directory already.
std::filesystem::path daemon_to_join(const RunOptions& options) {
    std::filesystem::path run_dir = locate_daemon(options.daemon);
    const auto hindrance = client::why_not_reachable(run_dir);
    if (hindrance && hindrance->why == client::NoReply::Why::forbidden) throw NoAccess{hindrance->text};
    if (hindrance && !options.restart) throw Failure{exit_no_daemon, hindrance->text};
    return run_dir;
}

// Finds the daemon; with --restart or --wait, waits until it exists. Returns how the wait ended if there is none.
std::variant<std::filesystem::path, Outcome> await_daemon(const RunOptions& options, protocol::Time lead_before) {
    const run::Signals signals;
    for (bool was_refused = false;;) {
        const bool is_late = client::now() >= lead_before;
        const bool may_wait = options.restart || (options.wait && !is_late);
        try {
            return daemon_to_join(options);
        } catch (const NoAccess&) {
            // A starting daemon creates its sockets a moment before it gives the group access to them.
            if (!may_wait || is_late || std::exchange(was_refused, true)) throw;
        } catch (const Failure& missing) {
            if (!may_wait || missing.status != exit_no_daemon) throw;
            if (!is_quiet(options)) run::say_once(std::string{missing.what()} + "; waiting");
        }
        if (is_late) {
            run::say("this host did not lead within --wait");
            return Outcome{.kind = Outcome::Kind::not_led};
        }
        if (const auto signal = pause_for(daemon_look_interval, signals)) return told_off(*signal);
    }
}

// The daemon abandons a hand-over that takes too long and goes on leading, so --grace must be shorter. If the daemon
// does not report its limit, any value is accepted. One that does not report its health ignores that of the command.
void fit_to_daemon(RunOptions& options, const std::filesystem::path& run_dir) {
    const auto answer = read_status(run_dir, 1s);
    if (!std::holds_alternative<StatusReply>(answer)) return;
    const protocol::Status& status = std::get<StatusReply>(answer).status;
    if (!options.check.empty() && status.is_of_first_release) {
        throw Failure{exit_bad_call, "the daemon is an older version that does not know --check: restart it"};
    }
    warn_of_capped_priority(options.session, status, options.election);
    const protocol::ElectionStatus* election = status.find(options.election);
    // An election that the daemon does not know yet gets the default settings.
    if (election == nullptr) election = status.find(protocol::ElectionName{});
    const std::chrono::milliseconds limit{election == nullptr ? 0 : election->handover_timeout / 1ms};
    if (limit == 0ms || options.grace.value_or(usual_grace) < limit - 1s) return;
    if (!options.grace) {
        options.grace = limit / 2;
        return;
    }
    throw Failure{exit_bad_call, "--grace must be more than 1 s below handover_timeout, which is " +
                                     std::to_string(limit.count()) + " ms, or a hand-over never succeeds"};
}

// Few bits, because a command may hold a password.
std::uint32_t digest_of(const std::vector<std::string>& command) {
    std::string words;
    for (const std::string& word : command) words += word + '\0';
    const std::uint64_t hash = protocol::fingerprint(words);
    return std::max(static_cast<std::uint32_t>(hash ^ (hash >> 32U)), 1U);
}

// So that all hosts can say why the job has not run. Without a daemon, only cron's mail says it.
void report_obstacle(const RunOptions& options, const std::string& obstacle) {
    if (!options.session.once || options.again) return;
    try {
        protocol::session::Once once = *options.session.once;
        once.obstacle = obstacle;
        zmq::context_t context;
        client::Session call{context,
                             daemon_to_join(options),
                             {.election = options.election, .priority = protocol::Priority{}, .once = once}};
        (void)call.next(2s);
    } catch (const Failure&) {
        return;
    }
}

Outcome run_when_there_is_a_daemon(RunOptions options) {
    const protocol::Time lead_before = options.wait ? client::now() + *options.wait : protocol::never;
    const auto found = await_daemon(options, lead_before);
    if (const auto* outcome = std::get_if<Outcome>(&found)) return *outcome;
    const auto& run_dir = std::get<std::filesystem::path>(found);
    try {
        fit_to_daemon(options, run_dir);
    } catch (const Failure& misfit) {
        report_obstacle(options, misfit.what());
        throw;
    }
    return lead_and_run(options, run_dir, lead_before);
}

// ZeroMQ aborts the process if no descriptors are left for it.
void require_descriptors() {
    constexpr std::size_t needed = 32;
    std::vector<node::Descriptor> reserve;
    while (reserve.size() < needed) {
        if (!reserve.emplace_back(::eventfd(0, EFD_CLOEXEC))) {
            throw Failure{exit_bad_call, "too few descriptors are left: run needs " + std::to_string(needed) +
                                             "; raise the limit with ulimit -n"};
        }
    }
}

void require_fit_for_shards(const RunOptions& options) {
    if (options.session.once) {
        throw Failure{exit_bad_call,
                      "a scheduled job has no shards: leave out --shards, or give each piece a line of its own"};
    }
    if (options.session.priority) {
        throw Failure{exit_bad_call,
                      "with --shards the daemon chooses the priorities: to prefer hosts, set priority below "
                      "[elections." +
                          options.election.str() + "]"};
    }
    const std::string objection = protocol::objection_to_shard(options.election, 0, options.shards);
    if (!objection.empty()) throw Failure{exit_bad_call, objection};
}

int run_run(const RunOptions& options) {
    try {
        require_descriptors();
        if (options.session.once) node::require_time_zone();
        if (options.command.empty() || !options.misplaced.empty()) {
            throw Failure{exit_bad_call, "the command comes after --: bellwether run --election NAME -- COMMAND..."};
        }
        if (options.session.once && options.restart) {
            throw Failure{exit_bad_call,
                          "--once-per never repeats a command: leave out --restart, and call it from cron or a timer"};
        }
        if (options.shards != 0) require_fit_for_shards(options);
        if (options.again && !options.session.once) {
            throw Failure{exit_bad_call, "--again repeats a scheduled job: add the --once-per of its line"};
        }
        if (options.again && options.wait && *options.wait < 2s) {
            throw Failure{exit_bad_call,
                          "--again first listens a second for other repetitions: give --wait 2s or more"};
        }
        if (options.check_timeout > options.check_interval) {
            throw Failure{exit_bad_call, "--check-timeout must be at most --check-interval"};
        }
        if (const int status = run::look_for(options.command.front())) {
            const std::string obstacle =
                options.command.front() +
                (status == run::exit_not_found ? ": there is no such command" : ": it cannot be executed");
            run::say(obstacle);
            report_obstacle(options, obstacle);
            return status;
        }
        const Outcome outcome = run_when_there_is_a_daemon(options);
        die_if_told(outcome);
        return status_of(outcome);
    } catch (const Failure& failure) {
        if (*failure.what() != '\0') run::say(failure.what());
        return failure.status == exit_no_daemon ? exit_run_no_daemon : exit_run_bad_call;
    } catch (const std::exception& error) {
        // This must not look like the status of the command.
        run::say(error.what());
        return exit_run_bad_call;
    }
}

}  // namespace

void add_run(CLI::App& app, std::vector<std::string> command, std::span<char*> arguments, int& exit_status) {
    auto options = std::make_shared<RunOptions>();
    options->command = std::move(command);
    CLI::App* run = app.add_subcommand("run", "Run a command while this host leads, and end it before leadership ends");
    add_election_options(*run, *options);
    add_duration(*run, "--grace", options->grace,
                 "Allow the command this long from SIGTERM to SIGKILL when leadership is revoked (default 5s, or half "
                 "of a shorter handover_timeout)");
    add_duration(*run, "--wait", options->wait,
                 "Give up if this host does not lead within this time; also waits for a daemon that is starting");
    add_session_options(*run, options->session);
    run->add_option("--shards", options->shards,
                    "Split the work into this many elections, NAME-0 and so on, and run the command once for each that "
                    "this host owns; the hosts share them evenly")
        ->check(CLI::Range(1, int{protocol::max_shards}).description(""))
        ->type_name("N");
    run->add_flag("--again", options->again,
                  "With --once-per: repeat the last slot that was run or missed, unless a run is under way");
    run->add_flag("--restart", options->restart,
                  "For a service that does not end: start it again whenever it has ended, with any status, or "
                  "leadership was lost, and wait for a daemon that does not run");
    run->add_option(
           "--check", options->check,
           "Start only after this shell command has succeeded here; it runs on each host again and again; another "
           "host takes over if it fails three times in a row")
        ->check([](const std::string& text) { return text.empty() ? "must not be empty" : std::string{}; })
        ->type_name("CMD");
    add_duration(*run, "--check-interval", options->check_interval, "Time from one check to the next");
    add_duration(*run, "--check-timeout", options->check_timeout,
                 "End a check that takes longer (default 1s, or a shorter interval)");
    run->add_option("COMMAND", options->misplaced, "Command and its arguments, after --");
    run->footer(
        "The command finds BELLWETHER_TOKEN, BELLWETHER_ELECTION, BELLWETHER_NODE and BELLWETHER_RUN_DIR in its "
        "environment. If leadership cannot be extended, the command and everything that it started are killed before "
        "the lease expires.\n"
        "Exit status: that of the command, or 128+n if signal n ended it; 122 no daemon, 123 leadership lost, 124 "
        "this host did not lead within --wait, 125 wrong arguments or a failure of run itself, 126 the command cannot "
        "be executed, 127 there is no such command. After Ctrl-C or SIGTERM, run ends by that signal as well, so a "
        "loop in a shell script ends, too.\n"
        "With --once-per: 0 also if another call has started the command of this slot, 124 if none is known to have, "
        "and with --again if a run is under way. "
        "BELLWETHER_SLOT is the beginning of the slot, in seconds since 1970.\n"
        "With --shards: BELLWETHER_SHARD is the number of the shard, from 0, and BELLWETHER_SHARDS their count.\n"
        "Examples:\n"
        "  bellwether run --election scheduler --restart -- /usr/local/bin/scheduler --foreground\n"
        "  bellwether run --election orders --shards 12 --restart -- consumer\n"
        "  bellwether run --election backups --once-per 1d -- /usr/local/bin/backup --all");
    run->callback([options, arguments, &exit_status] {
        run::hide_check(options->check, arguments);
        if (auto& once = options->session.once) {
            options->wait = options->wait.value_or(default_wait_for_slot);
            once->wait = std::chrono::floor<std::chrono::milliseconds>(*options->wait);
            once->command = digest_of(options->command);
            once->again = options->again;
        }
        exit_status = run_run(*options);
    });
}

}  // namespace bellwether::cli
