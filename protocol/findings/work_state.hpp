// The state of an election or a set of shards in a few words, as `status` and the web page show it.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "protocol/status/remark.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// No process wants to lead it, and none is about to start again.
[[nodiscard]] bool is_unwanted(const Status& status, const ElectionStatus& election);

// It lacks a leader, or is a service without a process. So the time since its last leader is an outage.
[[nodiscard]] bool is_missed(const Status& status, const ElectionStatus& election);

// The name of the leader, "none" if it lacks one, "-" if it needs none, or "?" after a freeze.
[[nodiscard]] Remark leader_of(const Status& status, const ElectionStatus& election);

// "taken 12 s ago by the process 70"
[[nodiscard]] std::string how_it_was_taken(const ElectionStatus& lock);
// It is a lock whose holder may hang, so people want to see it even among many.
[[nodiscard]] bool is_long_awaited(const Status& status, const ElectionStatus& election);
// With "a worker" for those that this node cannot name.
[[nodiscard]] std::vector<std::string> hosts_waiting_for(const Status& status, const ElectionStatus& lock);

// "taken 12 s ago; b and c wait", "free", "elected", "hands over to bravo", "paused", "no candidate"
[[nodiscard]] std::string how_it_is_led(const Status& status, const ElectionStatus& election);

// "backups and 4 shards of orders"
[[nodiscard]] std::string label_without_leader(const Status& status);

// The shares, or why no shard has an owner.
[[nodiscard]] Remark owners_of(const Status& status, const ShardSet& set);

// "a has 4, b has 4, c has 4", or "a has 4, b has 6; no owner for shards 2 and 5". `owners` has a name for each shard,
// or "". Those of `hosts` that own none are named with 0. Many of `workers` are counted: "20 workers with 12 or 13
// each".
[[nodiscard]] std::string shares_text(const std::vector<std::string>& owners,
                                      const std::vector<std::string>& hosts = {},
                                      const std::set<std::string>& workers = {},
                                      const std::vector<std::size_t>& paused = {});

[[nodiscard]] std::set<std::string> names_of_workers(const Status& status);

// "12", "12 or 13", "0 to 13". There is at least one number.
[[nodiscard]] std::string range_text(const std::vector<std::size_t>& numbers);

// It is a shard, or has the name of a set and is not led itself.
[[nodiscard]] bool is_shown_by_set(const Status& status, const ElectionStatus& election);

// The name is that of the election, or of the set of which it is a shard of the present count.
[[nodiscard]] bool is_meant_by(const Status& status, const ElectionName& name, const ElectionStatus& election);

}  // namespace bellwether::protocol
