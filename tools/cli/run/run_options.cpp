#include "tools/cli/run/run_options.hpp"

#include "protocol/base/shards.hpp"
#include "protocol/base/slot.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/run/signals.hpp"

namespace bellwether::cli {

namespace {

using namespace std::chrono_literals;

// systemd passes on the whole line of an .env file.
std::string objection_to_comment(const std::string& word) {
    if (!word.starts_with('#')) return "";
    return "a comment has become arguments of run: in an .env file, put each comment on a line of its own";
}

void add_stop_options(CLI::App& run, RunOptions& options) {
    add_duration(run, "--grace", options.grace,
                 "Allow all processes of the command this long to end after a stop (default: 5s, or half of a "
                 "handover_timeout of 6s or less). Up to 1h, unless the file sets handover_timeout");
    const auto take_signal = [&options](const std::string& name) {
        options.stop_signal = run::signal_named(name);
        if (options.stop_signal) return;
        throw CLI::ValidationError{
            "--stop-signal",
            '"' + name + "\" is no signal that a program can handle: write one like TERM, INT or QUIT"};
    };
    run.add_option_function<std::string>("--stop-signal", take_signal,
                                         "Stop the command by sending this signal to it alone, for a program that "
                                         "stops its own workers (default: TERM to its process group)")
        ->type_name("SIG");
    add_duration(run, "--stuck-after", options.stuck_after,
                 "Stop the command as failed if it gives no sign of life for this long: WATCHDOG=1 as for systemd, or "
                 "`bellwether alive` (default: WatchdogSec= of the unit; 0: never)");
    add_duration(run, "--start-within", options.start_within,
                 "With --stuck-after: the time until the first sign of life (default: 90s, or a longer --stuck-after)");
    run.add_flag("--watchdog-pid", options.watchdog_pid,
                 "With --stuck-after: set WATCHDOG_PID to the pid of the command, for a library that reports only "
                 "then. A program below a shell then reports only if the shell starts it with exec");
}

void add_slot_option(CLI::App& run, RunOptions& options) {
    const auto take = [&options](const std::string& text) {
        options.slot = slot_time_in(text);
        if (options.slot) return;
        throw CLI::ValidationError{
            "--slot", '"' + text +
                          "\" is no time: write a slot as `bellwether jobs NAME` shows it, "
                          "or like 2026-03-29, 2026-03-29T14:00, 2026-03-29T14:00:00+02:00 or @1774785600"};
    };
    run.add_option_function<std::string>("--slot", take,
                                         "With --once-per: run the past slot in which this time lies, if it has failed "
                                         "or never started, such as 2026-03-29, 2026-03-29T14:00Z or @1774792800")
        ->type_name("TIME");
}

void require_fit_for_slot(const RunOptions& options, const SlotTime& slot) {
    if (!options.session.once)
        throw Failure{exit_bad_call, "--slot makes up for a run of a scheduled job: add the --once-per of its line"};
    const std::chrono::seconds per = options.session.once->per;
    if (const auto first = protocol::jobs::Slot::at(slot.time, per, {}); slot.second_time && !first.is_local()) {
        const auto second = protocol::jobs::Slot::at(*slot.second_time, per, {});
        if (first != second) {
            throw Failure{exit_bad_call, "the clocks showed this time twice, so it may mean the slot of " +
                                             first.word() + " or that of " + second.word() + ": name one of the two"};
        }
    }
    if (slot.form == protocol::session::TimeForm::date && per < 24h)
        throw Failure{exit_bad_call, "this job has several slots a day: give --slot a time, as in 2026-03-29T14:00"};
    if (options.wait && *options.wait < 2s)
        throw Failure{exit_bad_call, "--slot first listens a second for other runs: give --wait 2s or more"};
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

void require_fit_for_lock(const RunOptions& options) {
    if (options.restart || options.shards != 0) {
        throw Failure{exit_bad_call, "--lock is for one command that ends by itself: leave out --lock or " +
                                         std::string{options.restart ? "--restart" : "--shards"}};
    }
    if (options.session.once) {
        throw Failure{exit_bad_call,
                      "runs of one scheduled job never overlap, so --once-per needs no --lock. To keep two jobs apart, "
                      "put a second `bellwether run --election NAME --lock` after the --"};
    }
    if (options.session.priority) {
        throw Failure{exit_bad_call, "--lock gives each call the priority 1: leave out --priority"};
    }
}

}  // namespace

void add_run_options(CLI::App& run, RunOptions& options) {
    add_election_options(run, options);
    run.get_option("--election")
        ->default_str("")
        ->description(
            "Name of this service, job or lock, the same on all hosts (required, unless the file has candidate = "
            "\"session\" for the election \"default\")");
    add_stop_options(run, options);
    add_duration(run, "--wait", options.wait,
                 "Give up if this host does not lead within this time; also waits for a daemon that is starting. 0s "
                 "tries once (default: no limit, but 1m with --once-per)");
    add_session_options(run, options.session);
    run.add_option("--shards", options.shards,
                   "Split the work into this many elections, NAME-0 and so on, and run the command once for each that "
                   "this host owns; the hosts share them evenly")
        ->check(CLI::Range(1, int{protocol::max_shards}).description(""))
        ->type_name("N");
    run.add_flag("--again", options.again,
                 "With --slot: also take a run that was interrupted or has no known end. Alone: repeat the last slot "
                 "that was run or missed, even if it has succeeded");
    add_slot_option(run, options);
    run.add_flag("--restart", options.restart,
                 "For a service that does not end: start it again whenever it has ended, with any status, or "
                 "leadership was lost, and wait for a daemon that does not run");
    run.add_flag(
        "--lock", options.lock,
        "For a command that ends by itself: other calls wait for its end, and so does a drain, a transfer or a "
        "pause. What the command leaves in the background is killed after --grace, so start a server outside "
        "the lock. A lock ends at a reboot, and with a service around it");
    run.add_option(
           "--check", options.check,
           "Start only after this shell command has succeeded here; it runs on each host again and again; another "
           "host takes over if it fails three times in a row")
        ->check([](const std::string& text) { return text.empty() ? "must not be empty" : std::string{}; })
        ->type_name("CMD");
    add_duration(run, "--check-interval", options.check_interval,
                 "Time from one check to the next (default: 2s, or a longer timeout)");
    add_duration(run, "--check-timeout", options.check_timeout,
                 "End a check that takes longer (default: 1s, or a shorter interval)");
    run.add_option("COMMAND", options.misplaced, "Command and its arguments, after --")
        ->check(objection_to_comment)
        ->option_text("--election NAME -- COMMAND...");
    run.footer(
        "The command finds BELLWETHER_TOKEN, BELLWETHER_ELECTION, BELLWETHER_NODE and BELLWETHER_RUN_DIR in its "
        "environment. With --once-per, BELLWETHER_SLOT is the beginning of the slot, in seconds since 1970. With "
        "--shards, BELLWETHER_SHARD is the number of the shard, from 0, and BELLWETHER_SHARDS their count.\n"
        "If leadership cannot be extended, the command and everything that it started are killed before "
        "the lease expires. Signals to run, and the sockets of a systemd unit, are passed on to the command.\n"
        "Exit status: that of the command, or 128+n if signal n ended it; 121 the command was stuck, 122 no daemon, "
        "123 leadership lost, handed over or paused, 124 this host did not lead within --wait, 125 wrong arguments, a "
        "refusal of the daemon or a failure of run itself, 126 the command cannot "
        "be executed, 127 there is no such command. After Ctrl-C or SIGTERM, run ends by that signal as well, so a "
        "loop in a shell script ends, too.\n"
        "With --once-per: 0 also if another call has started the command of this slot, or if the job is paused; 124 if "
        "none is known to have, "
        "with --again if a run is under way, and with --slot if that slot is refused.\n"
        "Examples:\n"
        "  bellwether run --election scheduler --restart -- /usr/local/bin/scheduler --foreground\n"
        "  bellwether run --election orders --shards 12 --restart -- consumer\n"
        "  bellwether run --election migrate --lock -- migrate-database\n"
        "  bellwether run --election backups --once-per 1d -- /usr/local/bin/backup --all");
}

void require_consistent(const RunOptions& options) {
    if (options.lock && !options.misplaced.empty() && options.election == protocol::ElectionName{}) {  // As for flock.
        throw Failure{exit_bad_call,
                      "--lock takes no name: the name of the lock belongs to --election, as in bellwether run "
                      "--election NAME --lock -- COMMAND..."};
    }
    if (options.command.empty() || !options.misplaced.empty()) {
        throw Failure{exit_bad_call, "the command comes after --: bellwether run --election NAME -- COMMAND..."};
    }
    if (options.lock) require_fit_for_lock(options);
    if (options.session.once && options.restart) {
        throw Failure{exit_bad_call,
                      "--once-per never repeats a command: leave out --restart, and call it from cron or a timer"};
    }
    if (options.shards != 0) require_fit_for_shards(options);
    if (options.slot) require_fit_for_slot(options, *options.slot);
    if (options.again && !options.session.once) {
        throw Failure{exit_bad_call, "--again repeats a scheduled job: add the --once-per of its line"};
    }
    if (options.again && options.wait && *options.wait < 2s) {
        throw Failure{exit_bad_call, "--again first listens a second for other repetitions: give --wait 2s or more"};
    }
    if (options.check_interval && options.check_timeout > options.check_interval) {
        throw Failure{exit_bad_call, "--check-timeout must be at most --check-interval"};
    }
    if (options.start_within && (*options.start_within == 0s || options.stuck_after.value_or(0s) == 0s)) {
        throw Failure{exit_bad_call, "--start-within needs a time above 0s, and --stuck-after"};
    }
    if (options.watchdog_pid && options.stuck_after.value_or(0s) == 0s) {
        throw Failure{exit_bad_call, "--watchdog-pid needs --stuck-after, or WatchdogSec= in the unit"};
    }
}

}  // namespace bellwether::cli
