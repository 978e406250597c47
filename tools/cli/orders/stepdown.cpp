// bellwether stepdown: hands the leadership of this node over to another one.
#include <memory>

#include "node/config/values.hpp"
#include "protocol/base/params.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/orders/order.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

void add_stepdown(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<OrderOptions>();
    CLI::App* stepdown = app.add_subcommand(
        "stepdown",
        "Hand the leadership of one election over to another host, and keep this node from leading it for a while");
    stepdown
        ->add_option("--to", options->target,
                     "Node or worker that should lead next (default: the highest-ranked one that can)")
        ->type_name("NAME");
    add_hold(*stepdown, options->hold,
             "Keep this node from leading that election for this long (default: " +
                 node::to_text(protocol::default_hold) + ")");
    add_election_option(*stepdown, options->election);
    add_election_argument(*stepdown, options->election);
    add_handover_options(*stepdown, *options);
    stepdown->footer(
        "Name the election of your service. Without a name, this moves only the election \"default\", and each service "
        "stays where it is. `bellwether drain` moves all work of a host.\n"
        "The next leader starts only after this one has stopped, so there are never two. The request is refused if no "
        "other node can lead. This node may lead again after --for, or when its daemon has restarted.\n"
        "Example:\n"
        "  bellwether stepdown --election billing --for 10m");
    stepdown->callback([options, stepdown, &exit_status] {
        exit_status =
            names_election(*stepdown) ? give_order("stepdown", *options) : give_bare_order("stepdown", *options);
    });
}

}  // namespace bellwether::cli
