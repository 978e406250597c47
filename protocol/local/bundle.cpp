#include "protocol/local/bundle.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/local/local_fields.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/msgpack/received_map.hpp"

namespace bellwether::protocol::session {

namespace {

using Numbers = std::vector<std::uint64_t>;

void write_to_bundle(MapWriter& map, const Bundled& bundled) {
    map.field("type", std::string_view{"bundled"});
    map.list("sessions", bundled.sessions);
}

void write_to_bundle(MapWriter& map, const Extensions& extensions) {
    Numbers sessions;
    Numbers tokens;
    Numbers deadlines;
    for (const Extensions::Lease& lease : extensions.leases) {
        sessions.push_back(lease.session);
        tokens.push_back(lease.token.value);
        deadlines.push_back(ns_of(lease.valid_until));
    }
    map.field("type", std::string_view{"extensions"});
    map.list("sessions", sessions);
    map.list("tokens", tokens);
    map.list("valid_until_ns", deadlines);
    map.field("clock_ns", ns_of(extensions.clock));
}

std::optional<ToBundle> read_extensions(const ReceivedMap& map, const Numbers& sessions) {
    Extensions extensions;
    Numbers tokens;
    Numbers deadlines;
    const bool good = map.read_numbers("tokens", tokens, max_shards) && tokens.size() == sessions.size() &&
                      map.read_numbers("valid_until_ns", deadlines, max_shards) &&
                      deadlines.size() == sessions.size() && map.has("clock_ns") &&
                      read_time(map, "clock_ns", extensions.clock);
    if (!good) return std::nullopt;
    for (std::size_t i = 0; i < sessions.size(); ++i) {
        if (std::cmp_greater(deadlines[i], Duration::max().count())) return std::nullopt;
        const Time valid_until{Duration{static_cast<Duration::rep>(deadlines[i])}};
        extensions.leases.push_back({sessions[i], Token{tokens[i]}, valid_until});
    }
    return extensions;
}

}  // namespace

Frame encode_bundle(const Bundle& bundle) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("type", std::string_view{"bundle"});
    map.field("incarnation", bundle.incarnation);
    map.list("sessions", bundle.sessions);
    return frame;
}

std::optional<std::expected<Bundle, BadRequest>> decode_bundle(std::span<const std::byte> frame) {
    const auto map = ReceivedMap::parse(frame);
    std::string type;
    if (!map || !map->read("type", type) || type != "bundle") return std::nullopt;
    if (!is_version(*map)) return std::unexpected{BadRequest{0, "v must be 1, the version of this protocol"}};
    Bundle bundle;
    if (!map->has("incarnation") || !map->read("incarnation", bundle.incarnation)) {
        return std::unexpected{BadRequest{0, "incarnation must be the unsigned integer that came with `joined`"}};
    }
    if (!map->has("sessions") || !map->read_numbers("sessions", bundle.sessions, max_shards)) {
        return std::unexpected{BadRequest{0, "sessions must be a list of at most " + std::to_string(max_shards) +
                                                 " unsigned integers, each the `session` of a `joined`"}};
    }
    return bundle;
}

Frame encode_to_bundle(const ToBundle& message, Incarnation incarnation) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("incarnation", incarnation);
    std::visit([&](const auto& each) { write_to_bundle(map, each); }, message);
    return frame;
}

std::optional<ToBundle> decode_to_bundle(std::span<const std::byte> frame, Incarnation incarnation) {
    const auto map = ReceivedMap::parse(frame);
    std::string type;
    Incarnation sender;
    Numbers sessions;
    const bool good = map && is_version(*map) && map->read("type", type) && map->read("incarnation", sender) &&
                      sender == incarnation && map->read_numbers("sessions", sessions, max_shards);
    if (good && type == "bundled") return Bundled{std::move(sessions)};
    return good && type == "extensions" ? read_extensions(*map, sessions) : std::nullopt;
}

}  // namespace bellwether::protocol::session
