// A daemon's answer to `status`, which docs/control.md describes.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <nlohmann/json.hpp>

#include "client/control.hpp"
#include "protocol/local_codec.hpp"
#include "protocol/status.hpp"
#include "protocol/types.hpp"

namespace bellwether::cli {

using Json = nlohmann::ordered_json;

// Timeout for commands that only ask for the status, which a running daemon answers within milliseconds.
inline constexpr std::chrono::milliseconds answer_timeout{2000};

struct StatusReply {
    protocol::Status status;
    protocol::Frame frame{};  // As the daemon sent it, which may know more fields than this program.

    // The daemon's own map.
    [[nodiscard]] Json json() const;
};

[[nodiscard]] std::variant<StatusReply, client::NoReply> read_status(const std::filesystem::path& run_dir,
                                                                     std::chrono::milliseconds timeout);

// Returns the status itself, without the rest of the reply.
[[nodiscard]] std::variant<Json, client::NoReply> ask_status(const std::filesystem::path& run_dir,
                                                             std::chrono::milliseconds timeout);

// Return a field of a map. If a version of the daemon does not send it, or sends another type, the result is "", 0,
// false or an empty list.
[[nodiscard]] std::string text_of(const Json& map, std::string_view key);
[[nodiscard]] std::uint64_t number_of(const Json& map, std::string_view key);
[[nodiscard]] bool flag_of(const Json& map, std::string_view key);
[[nodiscard]] const Json& list_of(const Json& map, std::string_view key);

// Returns null if the node does not know the election.
[[nodiscard]] const Json* election_of(const Json& status, const protocol::ElectionName& election);

// Returns "" if one of these nodes knows the election, or if there are no nodes; otherwise a sentence that lists the
// known elections.
[[nodiscard]] std::string why_unknown(const std::vector<const protocol::Status*>& statuses,
                                      const protocol::ElectionName& election);

}  // namespace bellwether::cli
