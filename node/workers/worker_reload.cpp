#include "node/workers/worker_reload.hpp"

#include <unistd.h>

#include <utility>

#include <fmt/ranges.h>

#include "node/config/difference.hpp"
#include "node/config/key_table.hpp"
#include "node/reload/restart_order.hpp"
#include "node/workers/rosters.hpp"
#include "protocol/base/advice.hpp"

namespace bellwether::node {

namespace {

Config with_what_needs_no_restart(Config running, const Config& read) {
    running.nodes = read.nodes;
    for (const MeshTable& table : mesh_tables()) {
        for (const auto& key : table.keys) {
            if (key.applied_by == AppliedBy::reload) key.value.copy(read, running);
        }
    }
    return running;
}

// Without the voters, of which a file may have too many to list.
std::vector<std::string> other_differences(Config one, const Config& other) {
    one.nodes = other.nodes;
    return differences(one, other);
}

}  // namespace

WorkerReload::WorkerReload(Config running, std::string own)
    : running_{std::move(running)},
      own_{std::move(own)},
      queue_{running_.file, [this] { return [this](Config file) { return check(std::move(file)); }; }} {}

// Runs on its own thread. running_ does not change until it has finished.
WorkerReload::Queue::Result WorkerReload::check(Config file) const {
    if (!file.is_for_workers) {
        return refuse_with(
            running_.file.string() +
            ": describes a mesh now, and this daemon is a worker: restore the file. If the host is to become a node, " +
            protocol::drain_and_restart());
    }
    auto own = read_key_pair(workers_secret_file(running_), ::geteuid());
    if (!own) return refuse_with(own.error());
    return Reading{std::move(file), *std::move(own)};
}

void WorkerReload::take(const Hands& hands) {
    queue_.take([&](Reading& reading) { return apply(reading, hands); }, hands.answer);
}

protocol::ControlReply WorkerReload::apply(Reading& reading, const Hands& hands) {
    auto& [file, own] = reading;
    Config next = with_what_needs_no_restart(running_, file);
    std::vector<std::string> lines;
    if (voters_in(next) != voters_in(running_)) lines.emplace_back("this worker dials the voters of the new file");
    if (std::exchange(own_, own.public_key) != own.public_key) lines.emplace_back("this worker has a new secret key");
    if (const auto applied = other_differences(running_, next); !applied.empty()) {
        lines.push_back(fmt::format("in effect now: {}", fmt::join(applied, ", ")));
    }
    waiting_for_restart_ = other_differences(next, file);
    if (!waiting_for_restart_.empty()) {
        lines.push_back(fmt::format("in effect after a restart: {}", fmt::join(waiting_for_restart_, ", ")));
        lines.push_back(next.cluster == file.cluster ? protocol::drain_and_restart() : about_other_cluster(next, file));
    }
    if (lines.empty()) lines.push_back(nothing_has_changed(running_.file));
    protocol::ControlReply reply = accept_reload(lines);
    running_ = std::move(next);
    hands.apply(std::move(own));
    return reply;
}

}  // namespace bellwether::node
