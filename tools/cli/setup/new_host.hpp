// A host as `init` and `member add` take it, and the keys of its [[node]] table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "node/config/config_error.hpp"

namespace bellwether::cli {

struct Host {
    std::string name;
    std::string address;  // IPv6 addresses are stored without brackets.
    std::uint32_t port = 0;  // Port for heartbeats; votes use the next one.
};

// Parses [NAME=]ADDRESS[:PORT]. A node on localhost is named by its `index`: alpha, bravo and so on.
[[nodiscard]] node::Parsed<Host> parse_host(const std::string& text, std::size_t index);

// Returns the host name without its domain, or for an address its digits, such as "10-0-0-1".
[[nodiscard]] std::string node_name(const std::string& address);

[[nodiscard]] std::vector<std::string> node_lines(const Host& host, std::size_t id, std::size_t priority);

}  // namespace bellwether::cli
