// bellwether drain and undrain: keep a node from leading while people work on its host, and end that.
#include <memory>

#include "node/config/values.hpp"
#include "protocol/params.hpp"
#include "tools/cli/options/duration_option.hpp"
#include "tools/cli/orders/order.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

void add_drain(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<OrderOptions>();
    CLI::App* drain = app.add_subcommand(
        "drain",
        "Hand over every election that this node leads, and keep it from leading until undrain; it still votes");
    // Without --for, the daemon chooses the longest time that it accepts.
    CLI::Option* hold = add_hold(*drain, options->hold,
                                 "End the drain automatically after this time, or when the daemon restarts (default "
                                 "and maximum " +
                                     node::to_text(protocol::max_hold) + ")");
    drain
        ->add_flag("--keep", options->keep,
                   "Do not end the drain before undrain, also if the daemon or the host restarts")
        ->excludes(hold);
    add_order_options(*drain, *options);
    drain->footer(
        "Example:\n"
        "  bellwether drain --keep && reboot");
    drain->callback([options, &exit_status] { exit_status = give_order("drain", *options); });
}

void add_undrain(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<OrderOptions>();
    CLI::App* undrain = app.add_subcommand("undrain", "End a drain, so that this node may lead again");
    add_order_options(*undrain, *options);
    undrain->footer(
        "Example:\n"
        "  bellwether undrain");
    undrain->callback([options, &exit_status] { exit_status = give_order("undrain", *options); });
}

}  // namespace bellwether::cli
