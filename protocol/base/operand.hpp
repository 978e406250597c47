// A name or a path in a command that a message proposes.
#pragma once

#include <algorithm>
#include <cctype>
#include <string>

namespace bellwether::protocol {

// "web --election jobs". A name with a leading dash would be read as an option, so it is "--election jobs -- -web".
[[nodiscard]] inline std::string operand(const std::string& name, const std::string& options = "") {
    const std::string space = options.empty() ? "" : " ";
    return name.starts_with('-') ? options + space + "-- " + name : name + space + options;
}

// In quotes, if a shell might take it for more than one plain word.
[[nodiscard]] inline std::string path_for_shell(const std::string& path) {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '/' || c == '.' || c == '-'; };
    if (std::ranges::all_of(path, is_plain)) return path;
    std::string word = "'";
    for (const char c : path) word += c == '\'' ? std::string{"'\\''"} : std::string{c};
    return word + "'";
}

}  // namespace bellwether::protocol
