// bellwether pause and resume: keep work from running on any host, and end that.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "client/clock.hpp"
#include "node/config/values.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/wording.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/orders/mesh_order.hpp"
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

// "the run of backups on b"
std::string what_still_runs(const MeshOrder& order) {
    const protocol::Status status = order.status();
    const protocol::ElectionStatus* election = status.find(order.name());
    if (election == nullptr || election->leader == protocol::nobody) return order.name().str() + " to stop";
    const std::string where = order.name().str() + " on " + status.name_of(election->leader);
    return status.is_scheduled(*election) ? "the end of the run of " + where : where + " to stop";
}

// Work may take hours to end, so the daemon is asked again and again.
protocol::ControlReply await_stop(const MeshOrder& order, protocol::Time give_up_at) {
    for (protocol::Duration wait = 1s;; wait = 10s) {
        const protocol::Duration left = std::clamp<protocol::Duration>(give_up_at - client::now(), 100ms, wait);
        protocol::ControlReply reply = order.ask({.type = "await_stop", .hold = left});
        const bool may_come = reply.reason == "still_runs" || (reply.reason == "no_majority" && wait == 1s);
        if (!may_come || client::now() >= give_up_at) return reply;
        run::say_once("waiting for " + what_still_runs(order) + "; the pause stays if you do not wait");
    }
}

int run_pause(const PauseOptions& options) {
    const protocol::Time give_up_at = options.timeout ? client::now() + *options.timeout : protocol::never;
    const MeshOrder order{options};
    if (const auto unknown = options.force ? std::nullopt : refusal_of_unknown(order.status(), order.name())) {
        return order.report(
            {.reason = unknown->reason, .text = unknown->text + " With --force, work can be paused before it has run"});
    }
    const protocol::ControlReply stored =
        order.ask({.type = "pause", .hold = options.hold, .user = name_of_user(), .reason = options.reason});
    if (!stored.done) return order.report(stored);
    protocol::ControlReply stopped = await_stop(order, give_up_at);
    if (stopped.reason != "resumed") stopped.text += (stopped.done ? ". " : ". The pause stays: ") + stored.text;
    return order.report(stopped);
}

// This node may not know of the pause yet, so the name is looked at only if the mesh has none.
int run_resume(const MeshOrderOptions& options) {
    const MeshOrder order{options};
    const protocol::Status status = order.status();
    const protocol::ControlReply reply = order.ask({.type = "resume",
                                                    .is_set = status.set_named(order.name()) != nullptr,
                                                    .is_shard = status.set_of(order.name()) != nullptr});
    const bool was_not_paused = reply.done && reply.reason == "not_paused";
    return order.report(was_not_paused ? refusal_of_unknown(status, order.name()).value_or(reply) : reply);
}

std::string objection_to_duration(const std::string& text) {
    const auto parsed = node::parse_duration(text);
    const auto* hold = std::get_if<protocol::Duration>(&parsed);
    if (hold == nullptr || (*hold >= 1s && *hold <= protocol::max_pause)) return "";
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
                 "Wait no longer for the work to stop, and exit with 1. The pause stays. Default: no limit");
    pause->footer(
        "Exits with 0 when the work has stopped and no host starts it. A scheduled job that has begun may finish.\n"
        "Example:\n"
        "  bellwether pause indexer --reason 'schema migration'\n"
        "  bellwether pause backups --for 3d");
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
