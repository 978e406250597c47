// Changes the text of a configuration, and leaves comments, layout and order as they are.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/config.hpp"

namespace bellwether::cli {

struct ConfigEdit {
    std::optional<node::SecurityMode> mode;
    // The complete new list of keys for each node, by its name. Unless a node is called "workers", that name stands for
    // the table [workers].
    std::map<std::string, std::vector<std::string>> public_keys;
    std::map<std::string, node::Endpoint> workers{};  // The third endpoint of a node, by its name.
};

// `text` must have been parsed without errors, except those that the edit removes. TOML can be written in many ways, so
// the caller must parse the result and check it.
[[nodiscard]] std::string edited(std::string_view text, const ConfigEdit& edit);

// The same holds for these. `lines` are the keys of the new node; `name` is a node of the file.
[[nodiscard]] std::string with_node(std::string_view text, const std::vector<std::string>& lines);
[[nodiscard]] std::string with_role(std::string_view text, const std::string& name, node::Role role);
// Also removes its priorities in elections, and leaves the line `comment` in its place.
[[nodiscard]] std::string without_node(std::string_view text, const std::string& name, const std::string& comment);

// For the file of the workers. with_node() also works there, and adds a [[voter]].
[[nodiscard]] std::vector<std::string> voter_lines(const node::NodeConfig& voter);
// `old` is a voter of the file. Changes only the values that differ.
[[nodiscard]] std::string with_voter(std::string_view text, const node::NodeConfig& old, const node::NodeConfig& voter);
[[nodiscard]] std::string without_voter(std::string_view text, const std::string& name);

}  // namespace bellwether::cli
