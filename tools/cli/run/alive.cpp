// bellwether alive: the sign of life of a script under `run --stuck-after`.
#include <cerrno>
#include <chrono>
#include <cstring>
#include <string>

#include "node/os/service_manager.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/subcommands.hpp"

namespace bellwether::cli {

void add_alive(CLI::App& app, int& /*exit_status*/) {
    CLI::App* alive = app.add_subcommand("alive", "Tell `run --stuck-after` that the script which calls this is alive");
    alive->footer(
        "It sends WATCHDOG=1 to NOTIFY_SOCKET, and does nothing without that variable.\n"
        "Example: while bellwether alive; do ./next-batch; done");
    alive->callback([] {
        const node::ServiceManager guardian;
        if (!guardian.listens()) return;
        // A full queue holds other signs of life.
        if (!guardian.tell("WATCHDOG=1") && errno != EAGAIN) {
            throw Failure{exit_no, std::string{"cannot write to NOTIFY_SOCKET: "} + std::strerror(errno)};
        }
        // The guardian believes another user only while it can see that the sender belongs to its command.
        guardian.wait_until_read(std::chrono::seconds{1});
    });
}

}  // namespace bellwether::cli
