// bellwether forget: takes retired work out of the status and the alerts.
#include <memory>

#include "tools/cli/orders/mesh_order.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

void add_forget(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<MeshOrderOptions>();
    CLI::App* forget = app.add_subcommand("forget", "Take a retired job, service or set out of status and alerts");
    add_mesh_order_options(*forget, *options);
    forget->footer(
        "It only hides the work, which comes back when a host runs it again. So no slot runs twice, and no token "
        "falls.\n"
        "It refuses work that runs, is paused, is required or has overdue_after.\n"
        "Example:\n"
        "  bellwether forget old-report");
    forget->callback([options, &exit_status] {
        const MeshOrder order{*options};
        const auto unknown = refusal_of_unknown(order.status(), order.name());
        exit_status = order.report(unknown ? *unknown : order.ask({.type = "forget", .user = name_of_user()}));
    });
}

}  // namespace bellwether::cli
