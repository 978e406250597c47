#include "node/workers/worker_daemon.hpp"

#include <unistd.h>

#include <stdexcept>
#include <system_error>
#include <utility>

#include <spdlog/spdlog.h>

#include "build_version.hpp"
#include "node/config/setup.hpp"
#include "node/directories.hpp"
#include "node/workers/worker_identity.hpp"
#include "protocol/base/run_directory.hpp"

namespace bellwether::node {

namespace {

// Called first, so that a wrong key leaves no files behind.
KeyPair read_workers_keys(const Config& file) {
    close_memory();
    return require_key_pair(workers_secret_file(file), ::geteuid());
}

DirectoryLock lock_run_of_worker(const std::filesystem::path& directory, const Local& local) {
    std::error_code unknown;
    const bool is_new_name = !std::filesystem::exists(directory / protocol::control_socket, unknown);
    make_run_directory(directory, local);
    if (is_new_name) remove_sockets_of_earlier_names(directory);
    try {
        return {directory, "run directory"};
    } catch (const std::runtime_error& error) {
        throw std::runtime_error{std::string{error.what()} +
                                 "; each worker of a host needs a --node or a --run-dir of its own"};
    }
}

}  // namespace

WorkerDaemon::WorkerDaemon(const Bequest& before, const std::string& name, const std::filesystem::path& run_directory,
                           Signals& signals)
    : own_keys_(read_workers_keys(before.file)),
      run_lock_(lock_run_of_worker(run_directory, before.file.local)),
      setup_(setup_of_worker(before.file, name, note_start(run_directory), version)),
      life_(draw_life()),
      health_(check_of_worker(before.file)),
      local_api_(before.file, NodeConfig{.name = name}, setup_, setup_.worker_start, run_directory),
      station_(context_, before, std::move(own_keys_), setup_, local_api_),
      core_(setup_, {.state = {.incarnation = life_}}, clock_now()),
      loop_(setup_, {.core = core_,
                     .station = station_,
                     .local_api = local_api_,
                     .health = health_,
                     .signals = signals,
                     .supervisor = supervisor_}) {
    spdlog::info("bellwetherd {} starts the worker {} in the mesh {}", version, name, setup_.cluster);
    spdlog::debug("incarnation {}, life {:016x}", setup_.worker_start.value, life_.value);
    log_local_addresses(before.file, NodeConfig{.name = name}, run_directory);
}

std::optional<ExitStatus> WorkerDaemon::run() { return exit_status_of(loop_.run(), setup_); }

Bequest WorkerDaemon::bequest() const { return station_.bequest(core_.status({clock_now(), time_of_day()})); }

}  // namespace bellwether::node
