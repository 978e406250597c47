#include "node/config/sections.hpp"

#include <string>
#include <utility>

#include "node/config/key_table.hpp"
#include "node/config/reader.hpp"
#include "node/config/workers_file.hpp"
#include "protocol/base/params.hpp"
#include "protocol/peers/voter_steps.hpp"

namespace bellwether::node {

namespace {

const Table& table_in(const Entry& entry) { return std::get<Table>(entry.value.data); }

template <class Settings, class ItsPlaces>
void read_keys(TableReader& reader, const std::vector<ConfigKey<Settings, ItsPlaces>>& keys, Settings& settings,
               ItsPlaces& places) {
    for (const auto& key : keys) {
        const ValuePlace place = key.value.read(reader, key.name, settings);
        if (key.place != nullptr) places.*key.place = place;
    }
}

// Returns the place of the key `candidate`.
ValuePlace read_election(TableReader& reader, const std::string& path, protocol::ElectionSettings& election,
                         ConfigErrors& errors) {
    ElectionPlaces places;
    read_keys(reader, election_keys(), election, places);
    if (places.handover_timeout) election.timeout_follows_grace = false;
    if (places.overdue_after && path == "election") {
        report(errors, *places.overdue_after,
               "election.overdue_after: is for one scheduled job: write it below [elections.NAME], with candidate = "
               "\"session\"");
    } else if (places.overdue_after && election.candidate != protocol::Candidacy::session) {
        report(errors, *places.overdue_after,
               path + ".overdue_after: is for a scheduled job, so this table needs candidate = \"session\"");
    }
    return places.candidate;
}

// Returns nothing if the name is invalid or reserved.
std::optional<protocol::ElectionName> election_name(const Entry& entry, ConfigErrors& errors) {
    const auto name = protocol::ElectionName::parse(entry.key);
    if (!name) {
        report(errors, entry.place,
               "elections: the name " + quote(entry.key) + " must be 1 to " +
                   std::to_string(protocol::ElectionName::max_size) + " of [a-zA-Z0-9_-]");
    } else if (*name == protocol::ElectionName{}) {
        report(errors, entry.place, "elections: the election \"default\" is the table [election]");
        return std::nullopt;
    } else if (*name == protocol::voters_election()) {
        report(errors, entry.place,
               "elections: " + quote(entry.key) +
                   " is the election in which the mesh changes its voters: choose another "
                   "name");
        return std::nullopt;
    }
    return name;
}

void read_priorities(TableReader& reader, const std::string& path, const protocol::ElectionName& election, Draft& draft,
                     ConfigErrors& errors) {
    const Entry* priorities = reader.table("priority");
    if (priorities == nullptr) {
        return;
    }
    TableReader nodes{table_in(*priorities), priorities->value.place, path + ".priority", errors};
    for (const Entry& each : table_in(*priorities).entries) {
        std::uint16_t priority{};
        if (nodes.integer<std::uint16_t>(each.key, priority, 0, protocol::max_priority)) {
            draft.places.priorities.push_back({election, each.key, each.place, {priority}});
        }
    }
}

void read_elections(const Entry& entry, Draft& draft, ConfigErrors& errors) {
    Config& config = draft.config;
    const Table& elections = table_in(entry);
    if (elections.entries.size() >= protocol::max_elections) {
        report(errors, entry.place,
               "elections: at most " + std::to_string(protocol::max_elections - 1) + " beside the default");
    }
    for (const Entry& each : elections.entries) {
        const auto name = election_name(each, errors);
        if (!std::holds_alternative<Table>(each.value.data)) {
            report(errors, each.value.place,
                   "elections." + each.key + ": must be a table, not " + std::string{each.value.type()});
        } else if (name) {
            const std::string path = "elections." + each.key;
            TableReader reader{table_in(each), each.value.place, path, errors};
            protocol::ElectionSettings settings = config.election;
            if (!read_election(reader, path, settings, errors)) {
                draft.places.elections_without_candidate.push_back({each.key, each.place});
            }
            read_priorities(reader, path, *name, draft, errors);
            reader.refuse_unknown_keys(home_of);
            config.elections.emplace(*name, settings);
        }
    }
}

// Voters need both endpoints. If the role is invalid, it is unknown whether the node needs them.
void require_endpoints(TableReader& reader, const NodeConfig& node, const NodePlaces& places) {
    if (node.is_voter() && (places.role || !reader.has("role"))) {
        reader.require("heartbeat", "\"tcp://HOST:PORT\", where peers subscribe to its heartbeats");
        reader.require("vote", "\"tcp://HOST:PORT\", where peers send vote requests");
    }
}

void read_node(const Table& table, Place place, Draft& draft, ConfigErrors& errors) {
    NodeConfig node;
    NodePlaces places;
    places.table = place;
    TableReader reader{table, place, "node", errors};
    read_keys(reader, node_keys(), node, places);
    places.has_public_key = reader.has("public_key");
    places.has_workers = reader.has("workers");
    reader.require("name", "\"alpha\"");
    reader.require("id", "1");
    require_endpoints(reader, node, places);
    reader.refuse_unknown_keys(home_of);
    draft.config.nodes.push_back(std::move(node));
    draft.places.nodes.push_back(places);
}

void read_nodes(TableReader& file, Draft& draft, ConfigErrors& errors) {
    const Entry* list = file.tables("node");
    draft.places.node_list_is_good = list != nullptr || !file.has("node");
    if (list == nullptr) {
        return;
    }
    draft.places.node_list = list->value.place;
    for (const Value& node : std::get<Array>(list->value.data)) {
        read_node(std::get<Table>(node.data), node.place, draft, errors);
    }
}

}  // namespace

void read_mesh_table(const Entry& entry, const MeshTable& table, Draft& draft, ConfigErrors& errors) {
    Places& places = draft.places;
    TableReader reader{table_in(entry), entry.value.place, std::string{table.name}, errors};
    read_keys(reader, table.keys, draft.config, places);
    const auto is_good = [&](std::string_view key, ValuePlace place) { return place || !reader.has(key); };
    if (table.name == "timing") {
        places.timing_is_good = is_good("heartbeat", places.heartbeat) && is_good("lease", places.lease);
    }
    if (table.name == "health" && !draft.config.health.is_set() && is_good("command", places.health_command) &&
        is_good("file", places.health_file)) {
        report(errors, entry.place,
               "health: nothing to check: write command = \"mountpoint -q /srv\" or file = \"/srv/data\"");
    }
    if (table.name == "workers") {
        places.workers = entry.place;
        places.has_workers_key = reader.has("public_key");
    }
    reader.refuse_unknown_keys(home_of);
}

Draft read_sections(const Table& table, ConfigErrors& errors) {
    if (is_workers_file(table)) return read_workers_file(table, errors);
    Draft draft;
    TableReader file{table, {1, 1}, "", errors};
    file.require("cluster", "\"demo\"");
    for (const MeshTable& each : mesh_tables()) {
        if (each.name.empty()) {
            read_keys(file, each.keys, draft.config, draft.places);
        } else if (const Entry* entry = file.table(each.name)) {
            read_mesh_table(*entry, each, draft, errors);
        }
    }
    draft.config.local.group_place = draft.places.local_group.value_or(Place{});
    if (const Entry* election = file.table("election")) {
        TableReader reader{table_in(*election), election->value.place, "election", errors};
        reader.refuse("priority", "is a key of [[node]], or below [elections.NAME] a table such as { alpha = 30 }");
        read_election(reader, "election", draft.config.election, errors);
        reader.refuse_unknown_keys(home_of);
    }
    // Must come after [election], which provides the defaults for these.
    if (const Entry* elections = file.table("elections")) {
        read_elections(*elections, draft, errors);
    }
    read_nodes(file, draft, errors);
    file.refuse_unknown_keys(home_of);
    return draft;
}

}  // namespace bellwether::node
