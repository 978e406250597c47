// bellwether forget: takes retired work out of the status and the alerts.
#include <memory>
#include <utility>

#include "protocol/jobs/retirement.hpp"
#include "tools/cli/orders/mesh_order.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

namespace {

// The core objects, too, but it does not know of the failures in the history.
protocol::ControlReply try_to_forget(const MeshOrder& order, const protocol::ElectionName& name) {
    const protocol::Status status = order.status();
    if (auto unknown = order.refusal_of_unknown(status, name)) return *std::move(unknown);
    if (const auto objection = protocol::jobs::objection_to_forgetting({.election = name}, status))
        return {.reason = objection->reason, .text = objection->text};
    return order.ask({.type = "forget", .election = name, .user = name_of_user()});
}

}  // namespace

void add_forget(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<MeshOrderOptions>();
    CLI::App* forget = app.add_subcommand("forget", "Take a retired job, service or set out of status and alerts");
    add_mesh_order_options(*forget, *options)->expected(1);
    forget->footer(
        "It only hides the work, which comes back when a host runs it again. So no slot runs twice, and no token "
        "falls.\n"
        "It refuses work that runs, is paused, is required or has overdue_after.\n"
        "Example:\n"
        "  bellwether forget old-report");
    forget->callback([options, &exit_status] {
        const MeshOrder order{*options};
        exit_status = order.report(try_to_forget(order, options->names.front()));
    });
}

}  // namespace bellwether::cli
