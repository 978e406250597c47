// What is wrong in a mesh, as sentences for `bellwether status` and its --check.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/cli/status/outlook.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

enum class Severity : std::uint8_t {
    remark,    // Worth knowing, and no fault.
    degraded,  // There are leaders, but a fault needs a person, or the next failure would end a leadership.
    failed,    // An election lacks a leader.
};

struct Finding {
    Severity severity{};
    std::string text;
};

// What the node knows of the others and of the elections. `outlook` may be null.
[[nodiscard]] std::vector<Finding> findings_about_mesh(const Json& status, const Outlook* outlook);

// What only the node itself knows.
[[nodiscard]] std::vector<Finding> findings_about_node(const Json& status);

// No process stands for it anywhere, so there is nothing to lead.
[[nodiscard]] bool is_idle(const Json& election);

// The voters that this node hears, itself included. They may be up and not hear it.
[[nodiscard]] std::size_t voters_up(const Json& status);

}  // namespace bellwether::cli
