// Messages of `bellwether` on stderr, beside its output.
#pragma once

#include <cstdio>
#include <set>
#include <string>

#include "node/config/config_error.hpp"

namespace bellwether::run {

inline std::string line_of(const std::string& text) { return "bellwether: " + node::printable(text) + '\n'; }

inline void say(const std::string& text) { std::fputs(line_of(text).c_str(), stderr); }

// For messages that would be the same in each attempt of this process.
inline void say_once(const std::string& text) {
    static std::set<std::string> said;
    if (said.insert(text).second) say(text);
}

}  // namespace bellwether::run
