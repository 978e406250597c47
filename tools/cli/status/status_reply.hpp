// A daemon's answer to `status`, which docs/control.md describes.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/control.hpp"
#include "protocol/base/types.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/status/status.hpp"
#include "tools/cli/source/source.hpp"
#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

// Timeout for commands that only ask for the status, which a running daemon answers within milliseconds.
inline constexpr std::chrono::milliseconds answer_timeout{2000};

struct StatusReply {
    protocol::Status status;
    protocol::Frame frame{};  // As the daemon sent it, which may know more fields than this program.

    // The daemon's own map.
    [[nodiscard]] Json json() const;
};

// With `only`, the daemon leaves out all that is of other elections than this one and `default`.
[[nodiscard]] std::expected<StatusReply, client::NoReply> read_status(
    const std::filesystem::path& run_dir, std::chrono::milliseconds timeout,
    const std::optional<protocol::ElectionName>& only = {});
[[nodiscard]] std::expected<StatusReply, client::NoReply> read_status(
    const Source& source, std::chrono::milliseconds timeout, const std::optional<protocol::ElectionName>& only = {});

// Returns "" if one of these nodes knows the election, or if there are no nodes; otherwise a sentence that lists the
// known elections, or says that this is a set of shards or a node.
[[nodiscard]] std::string why_unknown(const std::vector<const protocol::Status*>& statuses,
                                      const protocol::ElectionName& election);

}  // namespace bellwether::cli
