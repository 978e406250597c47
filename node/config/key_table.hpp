// Every key of the configuration file, one row each. Reading a file, comparing two files, `reload` and the comparison
// between nodes all go through these rows, so none of them can forget a key.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/draft.hpp"
#include "node/config/reader.hpp"

namespace bellwether::node {

// What brings a changed value into effect.
enum class AppliedBy : std::uint8_t { reload, restart };

// Whether nodes report each other for another value. See Config::safety_settings().
enum class AmongNodes : std::uint8_t { may_differ, compared };

// The member of `Settings` that holds the value of a key, whatever its type.
template <class Settings>
struct KeyValue {
    std::function<ValuePlace(TableReader&, std::string_view key, Settings&)> read;
    std::function<bool(const Settings&, const Settings&)> is_same;
    std::function<void(const Settings& from, Settings& to)> copy;
    std::function<std::string(const Settings&)> text;  // Only for keys that nodes compare.
};

template <class Settings, class ItsPlaces>
struct ConfigKey {
    std::string_view name;
    AppliedBy applied_by;
    AmongNodes among_nodes;
    KeyValue<Settings> value;
    ValuePlace ItsPlaces::* place = nullptr;  // Where to note the line of the value, if a rule reports it.

    [[nodiscard]] bool is_compared() const { return among_nodes == AmongNodes::compared; }
};

using MeshKeys = std::vector<ConfigKey<Config, Places>>;
using ElectionKeys = std::vector<ConfigKey<protocol::ElectionSettings, ElectionPlaces>>;
using NodeKeys = std::vector<ConfigKey<NodeConfig, NodePlaces>>;

// A table that a file has once.
struct MeshTable {
    std::string_view name;  // "" for the top of the file.
    MeshKeys keys;
};

[[nodiscard]] const std::vector<MeshTable>& mesh_tables();
[[nodiscard]] const MeshKeys& mesh_keys(std::string_view table);  // The table must exist.
[[nodiscard]] const ElectionKeys& election_keys();  // Of [election] and of each [elections.NAME].
[[nodiscard]] const NodeKeys& node_keys();

// Where a key belongs that was written into the wrong table, as "it belongs below a line [timing]". Returns "" for
// unknown keys, for those of [[node]], and for those that say little without their table, such as timeout.
[[nodiscard]] std::string home_of(std::string_view key);

}  // namespace bellwether::node
