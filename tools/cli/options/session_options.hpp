// The options by which `run` sets what a session may tell its daemon.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <CLI/CLI.hpp>

#include "protocol/base/types.hpp"
#include "protocol/messages/session_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::cli {

struct SessionOptions {
    std::optional<protocol::Priority> priority;
    std::vector<std::uint8_t> metadata;  // A msgpack map, or empty.
    std::optional<protocol::session::Once> once;  // With the time at which the option was read.
};

// Adds --once-per, --priority and --metadata. `options` must live as long as the app.
void add_session_options(CLI::App& app, SessionOptions& options);

// The daemon lowers the priority of a session to that of its node.
void warn_of_capped_priority(const SessionOptions& options, const protocol::Status& status,
                             const protocol::ElectionName& name);

}  // namespace bellwether::cli
