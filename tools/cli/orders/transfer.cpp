// bellwether transfer: makes a given node the leader.
#include <memory>
#include <string>
#include <vector>

#include "node/config/values.hpp"
#include "protocol/base/params.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/orders/order.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

namespace {

// In `transfer orders --to b`, the first word has become the target before the parser sees --to.
std::string objection_to_targets(const std::vector<std::string>& names) {
    if (names.size() < 2) return "";
    return "both " + names[0] + " and " + names[1] + " are given as the target; if " + names[0] +
           " is the election, write: bellwether transfer " + names[1] + " --election " + names[0];
}

}  // namespace

void add_transfer(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<OrderOptions>();
    options->any_node = true;
    CLI::App* transfer =
        app.add_subcommand("transfer", "Move the leadership of one election to the node or worker TARGET");
    CLI::Option* target = transfer->add_option("--to,target", options->target, "Node or worker that should lead");
    target->required()->type_name("NAME")->check(
        [target](const std::string& /*name*/) { return objection_to_targets(target->results()); });
    add_hold(
        *transfer, options->hold,
        "Keep nodes of a higher priority from taking over for this long, also from the next leader if TARGET fails "
        "(default: " +
            node::to_text(protocol::default_hold) + ")");
    add_election_option(*transfer, options->election);
    add_election_argument(*transfer, options->election);
    add_handover_options(*transfer, *options);
    transfer->footer(
        "Name the election of your service. Without a name, this moves only the election \"default\", and each service "
        "stays where it is. `bellwether drain` moves all work of a host.\n"
        "Run this on any node, but on a voter if TARGET or the leader is a worker. If TARGET leads already, it keeps "
        "the leadership for the time of --for, unless it fails. A shard is not spread to another worker during that "
        "time.\n"
        "Example:\n"
        "  bellwether transfer bravo --election billing --for 1h");
    transfer->callback([options, transfer, &exit_status] {
        exit_status =
            names_election(*transfer) ? give_order("transfer", *options) : give_bare_order("transfer", *options);
    });
}

}  // namespace bellwether::cli
