// Changes the keys and the mode in the text of a configuration, and leaves comments, layout and order as they are.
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

}  // namespace bellwether::cli
