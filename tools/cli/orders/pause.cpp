// bellwether pause and resume: keep work from running on any host, and end that.
#include <algorithm>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "client/clock.hpp"
#include "node/config/values.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/jobs/pauses.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/orders/mesh_order.hpp"
#include "tools/cli/orders/order.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

using namespace std::chrono_literals;

struct PauseOptions : MeshOrderOptions {
    std::optional<protocol::Duration> hold;
    std::optional<protocol::Duration> timeout;
    std::string reason;
    bool force{};
};

// "the end of the run of backups on b", "orders on a and b to stop"
std::string what_still_runs(const protocol::Status& status, const protocol::ElectionName& name) {
    std::set<std::string> hosts;
    for (const protocol::ElectionStatus& election : status.elections) {
        if (election.leader == protocol::nobody || (election.name != name && election.set != name.view())) continue;
        if (status.is_scheduled(election))
            return "the end of the run of " + name.str() + " on " + status.name_of(election.leader);
        if (election.is_lock)
            return "the command on " + status.name_of(election.leader) + " that holds the lock \"" + name.str() + '"';
        hosts.insert(status.name_of(election.leader));
    }
    return name.str() + (hosts.empty() ? "" : " on " + protocol::joined({std::from_range, hosts})) + " to stop";
}

// Not each refusal says which of several names it is about.
protocol::ControlReply named(protocol::ControlReply reply, const MeshOrderOptions& options, std::size_t place) {
    if (!reply.done && options.names.size() > 1) reply.text = options.names[place].str() + ": " + reply.text;
    return reply;
}

struct StopWait {
    protocol::Time began;
    protocol::Time give_up_at;

    [[nodiscard]] protocol::ControlRequest question(const protocol::ElectionName& name, protocol::Duration turn) const {
        const protocol::Time now = client::now();
        return {.type = "await_stop",
                .election = name,
                .hold = std::clamp<protocol::Duration>(give_up_at - now, 100ms, turn),
                .waited = now - began,
                .is_endless = give_up_at == protocol::never};
    }
};

// Work may take hours to end, so the daemon is asked again and again.
protocol::ControlReply await_stop(const MeshOrder& order, const protocol::ElectionName& name, const StopWait& wait) {
    for (protocol::Duration turn = 1s;;) {
        protocol::ControlReply reply = order.ask(wait.question(name, turn));
        const bool may_come = reply.reason == "still_runs" || (reply.reason == "no_majority" && turn == 1s);
        if (!may_come || client::now() >= wait.give_up_at) return reply;
        const protocol::Status status = order.status();
        run::say_once("waiting for " + what_still_runs(status, name) + "; the pause stays if you do not wait");
        const protocol::ElectionStatus* election = status.find(name);
        if (election != nullptr && election->is_lock) run::say_once(do_not_wait_for_yourself);
        tell_of_inner_waits(status);
        // A lock or a job may come to wait for an inner lock, and the operator should hear of that soon.
        turn = election != nullptr && (election->is_lock || status.is_scheduled(*election)) ? 2s : 10s;
    }
}

// With --force, `pause indexer 1h` would pause both names until a resume.
std::string advice_for_unknown(const protocol::ElectionName& name) {
    if (node::parse_duration(name.str())) return " To end the pause after that time, write --for " + name.str();
    return " Add --force for work that has not run yet, or for an idle lock that the mesh has forgotten";
}

// One wrong name, or one too many, pauses nothing.
std::optional<protocol::ControlReply> refusal_of_names(const MeshOrder& order, const PauseOptions& options) {
    const protocol::Status status = order.status();
    if (status.pauses.size() + options.names.size() > protocol::jobs::max_open_pauses) {
        return protocol::ControlReply{
            .reason = "limit",
            .text = "nothing was paused: the mesh has " + protocol::amount(status.pauses.size(), "pause") +
                    ", and with " + protocol::text(options.names.size()) + " more it would pass its limit of " +
                    protocol::text(protocol::jobs::max_open_pauses) +
                    ". Resume some, or name a set instead of its shards"};
    }
    if (options.force) return std::nullopt;
    for (const protocol::ElectionName& name : options.names) {
        auto unknown = order.refusal_of_unknown(status, name);
        if (!unknown) continue;
        unknown->text += advice_for_unknown(name);
        return unknown;
    }
    return std::nullopt;
}

// All pauses are stored before the first wait, so that the work stops side by side.
int run_pause(const PauseOptions& options) {
    const StopWait wait{client::now(), options.timeout ? client::now() + *options.timeout : protocol::never};
    const MeshOrder order{options};
    if (const auto refusal = refusal_of_names(order, options)) return order.report(*refusal);
    const std::string user = name_of_user();
    const auto stored = order.ask_for_each([&](const protocol::ElectionName& name) {
        return protocol::ControlRequest{
            .type = "pause", .election = name, .hold = options.hold, .user = user, .reason = options.reason};
    });
    // Most work stops at once. Only the rest is waited for name by name.
    const auto stopped =
        order.ask_for_each([&](const protocol::ElectionName& name) { return wait.question(name, 500ms); });
    int exit_status = exit_done;
    for (std::size_t i = 0; i < stored.size(); ++i) {
        protocol::ControlReply reply = stored[i].done ? stopped[i] : named(stored[i], options, i);
        if (stored[i].done && !reply.done) reply = await_stop(order, options.names[i], wait);
        if (stored[i].done && reply.reason != "resumed")
            reply.text += (reply.done ? ". " : ". The pause stays: ") + stored[i].text;
        exit_status = std::max(exit_status, order.report(reply));
    }
    return exit_status;
}

// This node may not know of the pause yet, so a name is looked at only if the mesh has none.
int run_resume(const MeshOrderOptions& options) {
    const MeshOrder order{options};
    const protocol::Status status = order.status();
    auto replies = order.ask_for_each([&](const protocol::ElectionName& name) {
        // The daemon refuses a shard of a paused set, and the order for that set may come a moment later.
        const protocol::ShardSet* set = status.set_of(name);
        return protocol::ControlRequest{.type = "resume",
                                        .election = name,
                                        .is_set = status.set_named(name) != nullptr,
                                        .is_shard = set != nullptr && !std::ranges::contains(options.names, set->name)};
    });
    int exit_status = exit_done;
    for (std::size_t i = 0; i < replies.size(); ++i) {
        protocol::ControlReply& reply = replies[i];
        if (reply.done && reply.reason == "not_paused")
            reply = order.refusal_of_unknown(status, options.names[i]).value_or(reply);
        exit_status = std::max(exit_status, order.report(named(reply, options, i)));
    }
    return exit_status;
}

std::string objection_to_duration(const std::string& text) {
    const auto hold = node::parse_duration(text);
    if (!hold || (*hold >= 1s && *hold <= protocol::max_pause)) return "";
    return "a pause lasts from 1s to " + node::to_text(protocol::max_pause) + "; without --for it lasts until a resume";
}

std::string objection_to_reason(const std::string& text) {
    if (text.size() <= protocol::max_pause_reason) return "";
    return "the reason may have " + protocol::amount(protocol::max_pause_reason, "byte");
}

}  // namespace

void add_pause(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<PauseOptions>();
    CLI::App* pause =
        app.add_subcommand("pause", "Stop a service, set, shard or scheduled job on all hosts until resume");
    add_mesh_order_options(*pause, *options);
    add_duration(*pause, "--for", options->hold, "End the pause after this time, by the clocks of the voters")
        ->check(objection_to_duration);
    pause->add_option("--reason", options->reason, "For the people who see the pause in status")
        ->type_name("TEXT")
        ->check(objection_to_reason);
    pause->add_flag("--force", options->force, "Also take a name that the mesh does not know yet");
    add_duration(*pause, "--timeout", options->timeout,
                 "Wait no longer for the work to stop, and exit with 1. The pause stays (default: no limit)");
    pause->footer(
        "A scheduled job that has begun may finish, and so may the holder of a lock.\n"
        "Exit status: 0 when the work has stopped and no host starts it; 1 after a refusal or --timeout, or as "
        "unconfirmed if a host has lost its lease meanwhile or has given the work up as stuck; 4 if no daemon "
        "answered.\n"
        "Examples:\n"
        "  bellwether pause indexer --reason 'schema migration'\n"
        "  bellwether pause backups reports --for 3d");
    pause->callback([options, &exit_status] { exit_status = run_pause(*options); });
}

void add_resume(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<MeshOrderOptions>();
    CLI::App* resume = app.add_subcommand("resume", "End the pause of a service, set, shard or scheduled job");
    add_mesh_order_options(*resume, *options);
    resume->footer(
        "The name of a set also ends the pauses of its single shards.\n"
        "Example:\n"
        "  bellwether resume indexer");
    resume->callback([options, &exit_status] { exit_status = run_resume(*options); });
}

}  // namespace bellwether::cli
