// A daemon's answer to `status`, as its JSON: docs/control.md lists the fields.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <nlohmann/json.hpp>

#include "client/control.hpp"
#include "protocol/types.hpp"

namespace bellwether::cli {

using Json = nlohmann::ordered_json;

// Timeout for commands that only ask for the status, which a running daemon answers within milliseconds.
inline constexpr std::chrono::milliseconds answer_timeout{2000};

// Returns the status itself, without the rest of the reply.
[[nodiscard]] std::variant<Json, client::NoReply> ask_status(const std::filesystem::path& run_dir,
                                                             std::chrono::milliseconds timeout);

// Return a field of a map. If a version of the daemon does not send it, or sends another type, the result is "", 0,
// false or an empty list.
[[nodiscard]] std::string text_of(const Json& map, std::string_view key);
[[nodiscard]] std::uint64_t number_of(const Json& map, std::string_view key);
[[nodiscard]] bool flag_of(const Json& map, std::string_view key);
[[nodiscard]] const Json& list_of(const Json& map, std::string_view key);

// Whether this node heard the peer within the last lease.
[[nodiscard]] bool is_heard(const Json& status, const Json& peer);

// Returns null if the node does not know the election.
[[nodiscard]] const Json* election_of(const Json& status, const protocol::ElectionName& election);

// Returns "" if one of these nodes knows the election, or if there are no nodes; otherwise a sentence that lists the
// known elections.
[[nodiscard]] std::string why_unknown(const std::vector<const Json*>& statuses, const protocol::ElectionName& election);

}  // namespace bellwether::cli
