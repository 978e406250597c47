// A name in a command that a message proposes.
#pragma once

#include <string>

namespace bellwether::protocol {

// "web --election jobs". A name with a leading dash would be read as an option, so it is "--election jobs -- -web".
[[nodiscard]] inline std::string operand(const std::string& name, const std::string& options = "") {
    const std::string space = options.empty() ? "" : " ";
    return name.starts_with('-') ? options + space + "-- " + name : name + space + options;
}

}  // namespace bellwether::protocol
