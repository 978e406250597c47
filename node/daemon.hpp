// Owns all parts of a running node. The order of the members is the order in which they start; they end in the reverse
// order.
#pragma once

#include <optional>

#include <zmq.hpp>

#include "node/config/config.hpp"
#include "node/config/secret.hpp"
#include "node/directories.hpp"
#include "node/exit_status.hpp"
#include "node/health/health_watch.hpp"
#include "node/history/history.hpp"
#include "node/jobs/record_store.hpp"
#include "node/local_api.hpp"
#include "node/loop.hpp"
#include "node/mesh/transport.hpp"
#include "node/node_station.hpp"
#include "node/os/service_manager.hpp"
#include "node/reload/reload.hpp"
#include "node/service.hpp"
#include "node/state/directory_lock.hpp"
#include "node/state/id_file.hpp"
#include "node/state/life.hpp"
#include "node/state/store.hpp"
#include "protocol/core/core.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

class Daemon {
public:
    // Locks and reads the state, stores a new incarnation and binds the sockets. Throws WrongCall or std::runtime_error
    // with a sentence for the operator. `self` is a node of `config`; `config` and `signals` must outlive the daemon.
    Daemon(const Config& config, const NodeConfig& self, const Directories& directories, const StartOrders& orders,
           Signals& signals);

    // Runs until a stop signal; throws if the disk fails. On any status but `clean` a part may be stuck, so the process
    // must exit without destroying this object. Nothing means that only this incarnation has ended: start another
    // Daemon.
    [[nodiscard]] std::optional<ExitStatus> run();

    // `config`, with the changes that were reloaded.
    [[nodiscard]] const Config& config() const { return reload_.running(); }

private:
    // Notes how this life ended.
    [[nodiscard]] Loop::End run_loop();
    void log_start(const Directories& directories) const;

    const Config& config_;
    const NodeConfig& self_;
    Signals& signals_;
    ServiceManager supervisor_;

    std::optional<KeyPair> own_keys_;  // Wiped once the transport has its copies.
    IdFile ids_;
    DirectoryLock state_lock_;
    protocol::Time quarantine_from_;
    protocol::Setup setup_;
    protocol::Durable record_;
    Store store_;
    std::optional<protocol::LastTokens> required_tokens_;  // Of the history, if no other source has the tokens.
    RecordStore job_records_;

    DirectoryLock run_lock_;
    zmq::context_t context_;
    Transport transport_;
    Reload reload_;
    HealthWatch health_;
    DiskProbe disk_;
    SelfCheck self_check_;
    LocalApi local_api_;
    History history_;
    protocol::Core core_;
    NodeStation station_;
    Loop loop_;
};

}  // namespace bellwether::node
