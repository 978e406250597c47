// bellwether reload: makes the daemon read its configuration again.
#include <memory>

#include "tools/cli/orders/order.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

void add_reload(CLI::App& app, int& exit_status) {
    auto options = std::make_shared<OrderOptions>();
    CLI::App* reload = app.add_subcommand(
        "reload",
        "Make the daemon read its configuration again and apply what needs no restart: hosts, keys, priorities, "
        "preemption, metadata, checks");
    add_order_options(*reload, *options);
    reload->footer(
        "Prints which changes are in effect now, which need a restart, and in which order to restart the daemons. "
        "After a change it also prints the warnings of the file. If the file has an error, nothing is applied. Run it "
        "on each host. If you have raised the priority of a host, begin there.\n"
        "Example:\n"
        "  bellwether check /etc/bellwether/mesh.toml && bellwether reload");
    reload->callback([options, &exit_status] { exit_status = give_order("reload", *options); });
}

}  // namespace bellwether::cli
