// The state of a node or a worker in a few words, as `status`, `workers` and the web page show it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/status/remark.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// What other nodes would say of this one.
[[nodiscard]] PeerStatus as_peer(const Status& status);

// Itself, or a peer whose heartbeats come.
[[nodiscard]] bool is_present(const PeerStatus& node, const Status& status);

// "up", "drained", "silent". To lead is no state of a node: with several elections, "leads" in several rows would look
// like a split brain. An observer that is among `wanted_voters` joins.
[[nodiscard]] Remark state_of(const PeerStatus& node, const Status& status,
                              const std::vector<std::string>& wanted_voters);

// The voters that it hears: "all others", "all but charlie".
[[nodiscard]] Remark hearing_of(const PeerStatus& node, const Status& status);

[[nodiscard]] std::vector<ElectionName> elections_led_by(NodeId node, const Status& status);
// "default and 4 shards of orders"
[[nodiscard]] std::string work_led_by(NodeId node, const Status& status);

// "200 workers (at most 256): web-1 leads indexer; web-7 and web-9 miss bravo". "" in a mesh without workers.
[[nodiscard]] std::string worker_line(const Status& status);

// "drained", "failing at orders"; "" if that WorkerFault is no state of a worker.
[[nodiscard]] std::string state_of_obstacle(std::string_view fault, const std::string& work);

// "ok", or all that is wrong with the worker of this name.
[[nodiscard]] Remark state_of_worker(const std::string& name, const Status& status);

}  // namespace bellwether::protocol
