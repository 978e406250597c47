// A configuration while it is read: its values, and where in the file they stand.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/config_error.hpp"

namespace bellwether::node {

// The place of a value; nothing if it is missing or invalid. An invalid value has been reported by then.
using ValuePlace = std::optional<Place>;

struct NodePlaces {
    Place table;
    ValuePlace name, id, role, priority, heartbeat, vote, workers, bind, http, public_key, metadata;
    bool has_public_key = false;  // Also true if the key is invalid.
    bool has_workers = false;  // The same.
};

struct ElectionPlaces {
    ValuePlace candidate;
    ValuePlace handover_timeout;
    ValuePlace overdue_after;
};

struct NamedPlace {
    std::string name;
    Place place;
};

// A line of `priority` below [elections.NAME].
struct PriorityEntry {
    protocol::ElectionName election;
    std::string node;
    Place place;
    protocol::Priority priority;
};

struct Places {
    std::vector<PriorityEntry> priorities;  // check_rules() gives them to the nodes.
    ValuePlace health_command, health_file, health_timeout;
    std::vector<NamedPlace> elections_without_candidate;
    ValuePlace heartbeat, lease, campaign_timeout;
    bool timing_is_good = true;  // Heartbeat and lease are valid, so rules that compare them can be checked.
    ValuePlace security_mode, allow_plaintext;
    ValuePlace local_group, local_tcp;
    ValuePlace http;
    ValuePlace first_boot;
    ValuePlace workers, workers_key;  // The table [workers], and its public_key.
    bool has_workers_key = false;  // Also true if the key is invalid.
    Place node_list{1, 1};
    bool node_list_is_good = true;
    std::vector<NodePlaces> nodes;  // One for each of Config::nodes, in the same order.
};

// The configuration as read from the file, before the rules are checked, with the place of each value.
struct Draft {
    Config config;
    Places places;
};

}  // namespace bellwether::node
