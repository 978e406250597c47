// A path in a command that a message proposes.
#pragma once

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <string>
#include <string_view>

namespace bellwether::node {

// Neither a shell nor a program takes this word for anything but a path.
[[nodiscard]] inline std::string path_as_argument(const std::filesystem::path& path) {
    std::string text = (path.string().starts_with('-') ? "./" : "") + path.string();
    const auto is_plain = [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view{"/._-"}.contains(c);
    };
    if (std::ranges::all_of(text, is_plain)) return text;
    std::string word = "'";
    for (const char c : text) word += c == '\'' ? std::string{"'\\''"} : std::string{c};
    return word + "'";
}

}  // namespace bellwether::node
