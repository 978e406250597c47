// The JSON of the HTTP API: what it answers, and what a process says when it begins to lead.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/history/recent_changes.hpp"
#include "node/http/leader_metadata.hpp"
#include "node/http/server.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/messages/session_messages.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

inline constexpr std::string_view alive_line = "{\"event\":\"alive\"}\n";
inline constexpr std::string_view accepted_line = "{}\n";

// Programs decide by `code`, and show `text` to people.
[[nodiscard]] HttpReply error(unsigned status, std::string_view code, std::string_view text);
[[nodiscard]] std::string list_line(const std::vector<std::string>& elections);
[[nodiscard]] std::string started_line(protocol::Token token);
[[nodiscard]] std::string ended_line(protocol::Token token);
[[nodiscard]] std::string stopped_line(protocol::Token token);
[[nodiscard]] std::string hearsay_line(protocol::Token token);

// 200 with {"ready":true,"why":""}, or 503 with the reason.
[[nodiscard]] HttpReply probe_reply(const char* quality, std::string_view why_not);

// The answer of control.sock to `status`, and beside it the forecast, the findings, the verdicts, the newest changes
// of leader and the metadata of the leaders.
[[nodiscard]] std::string mesh_line(const protocol::Status& status, const RecentChanges& recent,
                                    const std::vector<LeaderMetadata::Shared>& metadata);

// The line of a stream for what the node tells a session; nothing if the process need not know it. Each time stands
// there twice: for CLOCK_BOOTTIME and for CLOCK_MONOTONIC, which is the only one that some languages can read.
[[nodiscard]] std::optional<std::string> line_of(const protocol::session::FromNode& message, std::string_view secret,
                                                 std::optional<std::uint16_t> shard = {});

// The last line for a set that the node has no room for. Its `reason` is one after which clients do not try again.
[[nodiscard]] std::string no_room_line(const protocol::session::Campaign& set, std::string_view why);

// One line for all these shards. Each keeps the token that it was granted last.
[[nodiscard]] std::string extension_line(const std::vector<std::uint16_t>& shards, protocol::Time valid_until,
                                         protocol::Time clock);

struct Mistake {
    std::string text;
    std::string_view code = "bad_request";
};

// Reads `?priority=5&forks=1` and the metadata, a JSON object or nothing.
using Query = std::map<std::string, std::string, std::less<>>;
[[nodiscard]] std::expected<protocol::session::Campaign, Mistake> read_campaign(const Query& query,
                                                                                std::string_view body);

// The value of a parameter; nothing if it is no whole number in this range.
[[nodiscard]] std::optional<std::int64_t> read_number(std::string_view text, std::int64_t least, std::int64_t most);

}  // namespace bellwether::node
