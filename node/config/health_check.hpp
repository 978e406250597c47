// The check that says whether a host is fit to lead.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocol/base/time.hpp"

namespace bellwether::node {

struct HealthCheck {
    std::string command{};  // For /bin/sh; it passes with exit status 0.
    std::string file{};     // Must exist.
    protocol::Duration interval = std::chrono::seconds{2};
    protocol::Duration timeout = std::chrono::seconds{1};  // At most the interval.
    std::uint16_t rise = 2;  // So many successes in a row, after a failure.
    std::uint16_t fall = 3;  // So many failures in a row.
    // Where `file` and the program of `command` are looked for, if they are not in the working directory.
    std::string directory{};
    // How long a host fails before it makes room. No key sets it: by default it follows from interval and timeout.
    std::optional<protocol::Duration> time_for_others{};

    [[nodiscard]] bool is_set() const { return !command.empty() || !file.empty(); }
    friend bool operator==(const HealthCheck&, const HealthCheck&) = default;
};

}  // namespace bellwether::node
