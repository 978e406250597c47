// bellwether alive: the sign of life of a script under `run --stuck-after`.
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <string>

#include "node/os/service_manager.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/subcommands.hpp"
#include "tools/run/notify_socket.hpp"

namespace bellwether::cli {

namespace {

// Sets `errno` if it fails.
bool report_alive(const node::ServiceManager& guardian) {
    // A full queue holds other signs of life.
    if (!guardian.tell("WATCHDOG=1") && errno != EAGAIN) return false;
    // The guardian believes another user only while it can see that the sender belongs to its command.
    guardian.wait_until_read(std::chrono::seconds{1});
    return true;
}

}  // namespace

void add_alive(CLI::App& app, int& /*exit_status*/) {
    CLI::App* alive = app.add_subcommand("alive", "Tell `run --stuck-after` that the script which calls this is alive");
    alive->footer(
        "It sends WATCHDOG=1 to NOTIFY_SOCKET, and does nothing without that variable. If it cannot, its exit status "
        "is 1. Do not make it the condition of a loop, which would then end as a success.\n"
        "Example: while :; do bellwether alive || exit; ./next-batch; done");
    alive->callback([] {
        const char* address = std::getenv("NOTIFY_SOCKET");
        if (address == nullptr || *address == '\0' || report_alive(node::ServiceManager{address})) return;
        const std::string why = std::strerror(errno);
        const node::ServiceManager twin{run::NotifySocket::twin_of(address)};
        if (!twin.listens() || !report_alive(twin)) throw Failure{exit_no, "cannot write to NOTIFY_SOCKET: " + why};
    });
}

}  // namespace bellwether::cli
