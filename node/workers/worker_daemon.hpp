// Owns all parts of one life of a worker, as Daemon does for a node. The order of the members is the order in which
// they start; they end in the reverse order.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include <zmq.hpp>

#include "node/exit_status.hpp"
#include "node/health/health_watch.hpp"
#include "node/loop.hpp"
#include "node/state/directory_lock.hpp"
#include "node/workers/worker_station.hpp"

namespace bellwether::node {

class WorkerDaemon {
public:
    // Reads the key, locks the run directory and binds its sockets. Throws WrongCall or std::runtime_error with a
    // sentence for the operator. `signals` must outlive the daemon.
    WorkerDaemon(const Bequest& before, const std::string& name, const std::filesystem::path& run_directory,
                 Signals& signals);

    // As Daemon::run(). If it returns nothing, start another WorkerDaemon with bequest().
    [[nodiscard]] std::optional<ExitStatus> run();
    [[nodiscard]] Bequest bequest() const;

private:
    ServiceManager supervisor_;
    KeyPair own_keys_;  // Until the station takes them.
    DirectoryLock run_lock_;
    const protocol::Setup setup_;
    const protocol::Incarnation life_;
    zmq::context_t context_;
    HealthWatch health_;
    LocalApi local_api_;
    WorkerStation station_;
    protocol::Core core_;
    Loop loop_;
};

}  // namespace bellwether::node
