// What a worker may be called. A name is only a label for people: several workers may have the same (21.1).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "protocol/base/params.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::protocol {

// 1 to 63 of [a-zA-Z0-9._-], as host names are.
[[nodiscard]] inline bool is_worker_name(std::string_view name) {
    const auto is_allowed = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
               c == '-';
    };
    return !name.empty() && name.size() <= max_worker_name && std::ranges::all_of(name, is_allowed);
}

// "web~3f9a": tells a worker from another host of its name.
[[nodiscard]] inline std::string with_suffix(std::string_view name, Incarnation life) {
    std::string text = std::string{name} + '~';
    for (unsigned shift = 16; shift != 0; shift -= 4) text += "0123456789abcdef"[(life.value >> (shift - 4)) & 0xfU];
    return text;
}

[[nodiscard]] inline std::string_view without_suffix(std::string_view name) { return name.substr(0, name.find('~')); }

}  // namespace bellwether::protocol
