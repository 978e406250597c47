// How to read a status in which workers take part. `voter` says only that a node counts for the majority. Whether it
// may lead is another question: a worker may, and does not count.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// Stands where a name would, as in `Status::name_of(worker_id)` on a voter. No name of a host has a blank.
inline constexpr const char* any_worker = "a worker";

// Then it also speaks, so that the voters hear it. An observer does neither.
[[nodiscard]] inline bool may_lead(const Status& status) { return status.voter || status.is_worker; }

// This node is a worker or knows one, or a voter serves them.
[[nodiscard]] bool involves_workers(const Status& status);

// Null unless the id stands for a worker of `workers.named`.
[[nodiscard]] const WorkerStatus* named_worker(const Status& status, NodeId id);
// A named one, this node if it is one, or any of those that wait.
[[nodiscard]] bool is_worker(const Status& status, NodeId id);
// As announcements and programs have it: `worker_id` for each worker.
[[nodiscard]] NodeId public_id(const Status& status, NodeId id);
// The reverse, for a status that was read: makes each named worker the leader of its elections.
void name_leading_workers(Status& status);

// A node or a worker may lead it.
[[nodiscard]] inline bool has_candidate(const ElectionStatus& election) {
    return !election.candidates.empty() || election.ready_workers > 0;
}

// The voters that are up and serve workers, this node included.
[[nodiscard]] std::vector<NodeId> serving_voters(const Status& status);
// Each voter that workers do not reach, with their names. Both are sorted.
[[nodiscard]] std::vector<std::pair<NodeId, std::vector<std::string>>> missed_voters(const Status& status);
// For each worker among the hosts of the set, how many shards it owns.
[[nodiscard]] std::map<NodeId, std::size_t> shares_of_workers(const Status& status, const ShardSet& set);
[[nodiscard]] std::vector<std::string> awaited_workers(const Status& status);

// The name of its service or set.
[[nodiscard]] inline std::string_view work_of(const ElectionStatus& election) {
    return election.set.empty() ? election.name.view() : std::string_view{election.set};
}
// The workers that have a process for this election, and may not lead it. Sorted.
[[nodiscard]] std::vector<std::string> hindered_workers(const Status& status, const ElectionStatus& election);
// Whether this voter hears a worker of that name, which has no suffix.
[[nodiscard]] bool hears_worker(const WorkersStatus& workers, std::string_view name);
// Adds the worker to those that have the same obstacle.
void add_obstacle(WorkersStatus& workers, const WorkerObstacle& obstacle, const std::string& worker);

}  // namespace bellwether::protocol
