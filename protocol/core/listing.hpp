// All workers that a voter hears, under the names by which an operator tells them apart, and what is wrong with each.
// A status has the same, grouped by the obstacle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/status/status.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

class Host;
struct Life;

struct ListedWorker {
    std::string name{};  // With a suffix, if another worker or a node has the same.
    Route route{};
    std::string address{};  // The shell knows it by the route.
    std::string version{};
    std::uint64_t started_unix_us{};  // By the clock of the worker.
    bool draining{};
    bool unfit{};
    bool leaving{};
    std::vector<std::string> misses{};  // Voters that are up and serve workers, and that it does not reach.
    std::vector<ElectionName> leads{};  // Without shards.
    std::map<std::string, std::vector<std::uint16_t>> shards{};  // That it owns, by their set.
    std::vector<WorkerObstacle> obstacles{};  // Without their lists of workers.
    std::vector<ElectionName> services{};  // For which it has a process that may lead. Without shards.
    std::uint64_t unix_s{};  // Its time of day; 0: not known.
    Duration silent_for{};  // Since its last heartbeat; 0 unless it is silent.
    Duration lease_left{};  // Until this voter gives it up, if no heartbeat comes.
};

// Adds the obstacle of a wrong clock, by the time of day of this voter.
void compare_clocks(std::vector<ListedWorker>& workers, std::uint64_t unix_s);
// Replaces `names` and `services`, and adds the obstacles that are new.
void add_listing(WorkersStatus& status, const std::vector<ListedWorker>& workers);

// The lives that go by this name, which may have a suffix. One that leaves counts only if no other one does.
[[nodiscard]] std::vector<const Life*> workers_called(const Host& host, std::string_view name);

// {type: "workers", id, workers: [...]}: docs/control.md lists the fields.
[[nodiscard]] std::vector<std::byte> encode_workers(std::uint64_t id, const std::vector<ListedWorker>& workers,
                                                    std::uint64_t now_unix_us);

}  // namespace bellwether::protocol
