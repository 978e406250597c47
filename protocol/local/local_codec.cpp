#include "protocol/local/local_codec.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "protocol/base/params.hpp"
#include "protocol/local/local_fields.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/msgpack/received_map.hpp"

namespace bellwether::protocol {

namespace {

constexpr auto request_types = std::to_array<std::string_view>(
    {"status", "history", "stepdown", "transfer", "drain", "undrain", "reload", "workers", "drain_worker",
     "undrain_worker", "runs", "pause", "await_stop", "resume", "forget"});

std::uint64_t ms_of(Duration duration) {
    return static_cast<std::uint64_t>(std::max(duration, Duration::zero()) / std::chrono::milliseconds{1});
}

std::string known_types() {
    std::string list;
    for (const auto type : request_types) {
        list += (list.empty() ? "" : ", ") + std::string{type};
    }
    return list;
}

// Other requests ignore these keys, as they always have.
std::string read_order_to_mesh(const ReceivedMap& map, ControlRequest& request) {
    if (request.type == "await_stop") {
        std::uint64_t waited_ms = 0;
        if (!map.read("waited_ms", waited_ms, ms_of(max_pause)))
            return "waited_ms must be an unsigned integer, at most 365 d";
        request.waited = std::chrono::milliseconds{waited_ms};
    }
    if (request.type != "pause" && request.type != "resume" && request.type != "forget") return {};
    if (!map.read("user", request.user)) return "user must be a text";
    if (!map.read("reason", request.reason) || request.reason.size() > max_pause_reason) {
        return "reason must be a text of at most " + std::to_string(max_pause_reason) + " bytes";
    }
    if (!map.read("set", request.is_set)) return "set must be true or false";
    if (!map.read("shard", request.is_shard)) return "shard must be true or false";
    return {};
}

// Why the frame is no good request; "" if it is one.
std::string read_fields(const ReceivedMap& map, ControlRequest& request) {
    if (!map.read("id", request.id)) return "id must be an unsigned integer";
    if (!is_version(map)) return "v must be 1, the version of this protocol";
    if (!map.read("type", request.type)) return "type must be a text, one of " + known_types();
    if (!std::ranges::contains(request_types, request.type)) {
        return in_quotes(request.type) + " is no known type, these are: " + known_types() +
               "; and of sessions: campaign, answer, alive, holds, revoked, resign";
    }
    if (!map.read("election", request.election)) {
        return "election must be a name of 1 to 64 letters, digits, - or _";
    }
    if (!map.read("target", request.target)) return "target must be a text, the name of a node";
    std::uint64_t for_ms = 0;
    const bool is_pause = request.type == "pause";
    if (const std::uint64_t most = ms_of(is_pause ? max_pause : max_hold); !map.read("for_ms", for_ms, most)) {
        return "for_ms must be an unsigned integer, at most " + std::to_string(most) +
               (is_pause ? " (365 d)" : " (24 h)");
    }
    if (map.has("for_ms")) request.hold = std::chrono::milliseconds{for_ms};
    if (!map.read("keep", request.keep)) return "keep must be true or false";
    if (!map.read("endless", request.is_endless)) return "endless must be true or false";
    if (request.type == "status" && !map.read("brief", request.is_brief)) return "brief must be true or false";
    if (request.type == "history" && map.has("term") &&
        !map.read("term", request.term.emplace().value, max_term.value)) {
        return "term must be the number of a term, or 0 for the newest change";
    }
    return read_order_to_mesh(map, request);
}

}  // namespace

std::string leader_topic(const ElectionName& election) { return "leader/" + election.str() + "/"; }
std::string view_topic(const ElectionName& election) { return "view/" + election.str() + "/"; }

Frame encode_announcement(const Announcement& announcement, bool with_deadline) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    write_fields(map, announcement, with_deadline);
    return frame;
}

std::optional<Announcement> decode_announcement(std::span<const std::byte> frame) {
    const auto map = ReceivedMap::parse(frame);
    return map && is_version(*map) ? read_announcement(*map) : std::nullopt;
}

Frame encode_request(const ControlRequest& request) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("type", request.type);
    map.field("id", request.id);
    map.field("election", request.election);
    if (!request.target.empty()) map.field("target", request.target);
    if (request.hold) map.field("for_ms", ms_of(*request.hold));
    if (request.keep) map.field("keep", true);
    if (request.term) map.field("term", *request.term);
    if (!request.user.empty()) map.field("user", request.user);
    if (!request.reason.empty()) map.field("reason", request.reason);
    if (request.is_set) map.field("set", true);
    if (request.is_shard) map.field("shard", true);
    if (request.is_endless) map.field("endless", true);
    if (request.is_brief) map.field("brief", true);
    if (ms_of(request.waited) != 0) map.field("waited_ms", ms_of(request.waited));
    return frame;
}

std::variant<ControlRequest, BadRequest> decode_request(std::span<const std::byte> frame) {
    const auto map = ReceivedMap::parse(frame);
    if (!map) return BadRequest{0, "not a request: expected one msgpack map with v, type and id"};
    ControlRequest request;
    std::string wrong = read_fields(*map, request);
    if (!wrong.empty()) return BadRequest{request.id, std::move(wrong)};
    return request;
}

Frame encode_reply(const ControlReply& reply) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("type", std::string_view{reply.done ? "done" : "refused"});
    map.field("id", reply.id);
    map.field("reason", reply.reason);
    map.field("text", reply.text);
    if (reply.is_lock) map.field("lock", true);
    return frame;
}

std::optional<ControlReply> decode_reply(std::span<const std::byte> frame) {
    const auto map = ReceivedMap::parse(frame);
    std::string type;
    ControlReply reply;
    const bool good = map && map->read("type", type) && map->read("id", reply.id) &&
                      map->read("reason", reply.reason) && map->read("text", reply.text) &&
                      map->read("lock", reply.is_lock);
    if (!good || (type != "done" && type != "refused")) return std::nullopt;
    reply.done = type == "done";
    return reply;
}

}  // namespace bellwether::protocol
