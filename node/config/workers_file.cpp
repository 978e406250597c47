#include "node/config/workers_file.hpp"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/config/key_table.hpp"
#include "node/config/reader.hpp"
#include "node/config/sections.hpp"

namespace bellwether::node {

namespace {

constexpr const char* is_of_the_voters =
    "belongs in the file of the mesh: a worker takes what it needs of it from the voters, so remove it here";

using Names = std::initializer_list<std::string_view>;

bool is_among(std::string_view name, Names names) { return std::ranges::contains(names, name); }

// Where a key belongs in this file: only the tables of the host are here.
std::string home_in_workers_file(std::string_view key) {
    const std::string home = home_of(key);
    const bool is_elsewhere = home.ends_with("[timing]") || home.ends_with("[election]");
    return is_elsewhere ? std::string{"it "} + is_of_the_voters : home;
}

// Refuses only a key that is there, so that it is not offered as a known one.
void refuse_if_there(TableReader& reader, std::string_view key) {
    if (reader.has(key)) reader.refuse(key, is_of_the_voters);
}

// Reads the keys that are `wanted`, and refuses the others.
template <class Settings, class ItsPlaces>
void read_only(Names wanted, TableReader& reader, const std::vector<ConfigKey<Settings, ItsPlaces>>& keys,
               Settings& settings, ItsPlaces& places) {
    for (const auto& key : keys) {
        if (!is_among(key.name, wanted)) {
            refuse_if_there(reader, key.name);
            continue;
        }
        const ValuePlace place = key.value.read(reader, key.name, settings);
        if (key.place != nullptr) places.*key.place = place;
    }
}

void read_security(const Entry& entry, Draft& draft, ConfigErrors& errors) {
    TableReader reader{std::get<Table>(entry.value.data), entry.value.place, "security", errors};
    read_only({"secret_key_dir"}, reader, mesh_keys("security"), draft.config, draft.places);
    reader.refuse_unknown_keys(home_in_workers_file);
}

void read_voter(const Value& table, Draft& draft, ConfigErrors& errors) {
    NodeConfig voter;
    NodePlaces places;
    places.table = table.place;
    TableReader reader{std::get<Table>(table.data), table.place, "voter", errors};
    read_only({"name", "id", "workers", "public_key"}, reader, node_keys(), voter, places);
    reader.require("name", "\"alpha\"");
    reader.require("id", "1");
    reader.require("workers", "\"tcp://HOST:PORT\", as this voter has it in the file of the mesh");
    reader.require("public_key", "\"KEY\", as this voter has it in the file of the mesh");
    reader.refuse_unknown_keys(home_in_workers_file);
    draft.config.nodes.push_back(std::move(voter));
    draft.places.nodes.push_back(places);
}

void read_voters(TableReader& file, Draft& draft, ConfigErrors& errors) {
    const Entry* list = file.tables("voter");
    if (list == nullptr) return;
    const auto& voters = std::get<Array>(list->value.data);
    if (voters.empty() || voters.size() > protocol::max_nodes) {
        file.report_at(list->value.place, "voter",
                       "needs 1 to " + std::to_string(protocol::max_nodes) +
                           " [[voter]] tables: `bellwether keygen --mesh FILE --workers` writes them");
    }
    for (const Value& voter : voters) read_voter(voter, draft, errors);
}

}  // namespace

bool is_workers_file(const Table& table) { return table.find("voter") != nullptr && table.find("node") == nullptr; }

Draft read_workers_file(const Table& table, ConfigErrors& errors) {
    Draft draft;
    draft.config.is_for_workers = true;
    draft.config.security.mode = SecurityMode::enforce;
    TableReader file{table, {1, 1}, "", errors};
    file.require("cluster", "\"demo\"");
    read_only({"cluster"}, file, mesh_keys(""), draft.config, draft.places);
    if (const Entry* entry = file.table("security")) read_security(*entry, draft, errors);
    for (const MeshTable& each : mesh_tables()) {
        if (!is_among(each.name, {"local", "http", "health"})) continue;
        if (const Entry* entry = file.table(each.name)) read_mesh_table(*entry, each, draft, errors);
    }
    for (const char* name : {"timing", "election", "elections", "workers"}) refuse_if_there(file, name);
    if (file.has("metadata")) {
        file.refuse("metadata",
                    "would be the same on all workers: give each process its own, with `bellwether run --metadata`");
    }
    draft.config.local.group_place = draft.places.local_group.value_or(Place{});
    read_voters(file, draft, errors);
    file.refuse_unknown_keys(home_in_workers_file);
    return draft;
}

}  // namespace bellwether::node
