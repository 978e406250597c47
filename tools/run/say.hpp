// Messages of `bellwether` on stderr, beside its output.
#pragma once

#include <cstdio>
#include <set>
#include <string>

#include "node/config/config_error.hpp"

namespace bellwether::run {

inline void say(const std::string& text) {
    std::fprintf(stderr, "bellwether: %s\n", node::printable_lines(text).c_str());
}

// For messages that would be the same in each attempt of this process.
inline void say_once(const std::string& text) {
    static std::set<std::string> said;
    if (said.insert(text).second) say(text);
}

}  // namespace bellwether::run
