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
    // The complete new list of keys for each node, by its name.
    std::map<std::string, std::vector<std::string>> public_keys;
};

// `text` must have been parsed without errors, except those that the edit removes. TOML can be written in many ways, so
// the caller must parse the result and check it.
[[nodiscard]] std::string edited(std::string_view text, const ConfigEdit& edit);

// The same holds for these. `lines` are the keys of the new node; `name` is a node of the file.
[[nodiscard]] std::string with_node(std::string_view text, const std::vector<std::string>& lines);
[[nodiscard]] std::string with_role(std::string_view text, const std::string& name, node::Role role);
// Also removes its priorities in elections, and leaves the line `comment` in its place.
[[nodiscard]] std::string without_node(std::string_view text, const std::string& name, const std::string& comment);

}  // namespace bellwether::cli
