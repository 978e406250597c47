#include "client/calls/campaign.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "client/session.hpp"
#include "client/timeout.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/slot.hpp"
#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::calls {

using namespace std::chrono_literals;

namespace {

constexpr auto early_timer = 250ms;  // A timer that fires so much too early still means the next slot.

std::vector<std::uint8_t> packed(const Metadata& metadata) {
    std::vector<std::byte> frame;
    if (metadata.empty()) return {};
    protocol::MapWriter map{frame};
    for (const auto& [key, value] : metadata) std::visit([&](const auto& each) { map.field(key, each); }, value);
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(frame.data());
    return {bytes, bytes + frame.size()};
}

// "" if there is none.
std::string mistake_in(const Options& options, const Campaign& campaign) {
    const bool is_job = campaign.once.has_value();
    if (!is_job && (options.again || options.make_up || options.planned || options.zone != nullptr))
        return "again, make_up, planned and zone are only for once()";
    if (options.again && !options.make_up) return "again needs make_up";
    if (options.make_up && !options.planned) return "make_up needs planned, a time in the slot";
    if (is_job && !protocol::jobs::is_period(campaign.once->per))
        return "per " + std::string{protocol::jobs::period_rule};
    if (options.inside && !campaign.is_lock) return "inside is only for lock()";
    if (options.priority && campaign.is_lock) return "all calls of a lock are equal: leave priority out";
    if (options.priority && (*options.priority < 0 || *options.priority > protocol::max_priority))
        return "priority must be from 0 to " + std::to_string(protocol::max_priority);
    if (options.timeout && campaign.shards != 0) return "a host may rightly own no shard: leave timeout out";
    if (options.stuck_after && *options.stuck_after <= 0ms)
        return "stuck_after must be positive, or left out for no limit";
    if (options.exit_when_stuck && !options.stuck_after)
        return "exit_when_stuck needs stuck_after, which says when the work is stuck";
    if (options.release_on_error && options.forks)
        return "release_on_error cannot be used with forks, because child processes outlive an exception";
    if (options.grace < 0ms || options.grace > 24h) return "grace must be from 0 to 24 h";
    if (campaign.metadata.size() > protocol::max_metadata)
        return "metadata may have " + std::to_string(protocol::max_metadata) + " bytes";
    return "";
}

std::unexpected<Error> bad_request(std::string_view name, const std::string& mistake) {
    return std::unexpected{Error{Error::Kind::refused, "bad_request", std::string{name} + ": " + mistake}};
}

std::expected<Campaign, Error> complete(Campaign campaign, std::string_view name, const Options& options) {
    const auto election = protocol::ElectionName::parse(name);
    if (!election) return bad_request(name, "a name must have 1 to 64 letters, digits, - or _");
    campaign.election = *election;
    campaign.metadata = packed(options.metadata);
    if (const std::string mistake = mistake_in(options, campaign); !mistake.empty()) return bad_request(name, mistake);
    if (options.priority) campaign.priority = protocol::Priority{static_cast<std::uint16_t>(*options.priority)};
    if (options.stuck_after) campaign.stuck_after = client::clamped(*options.stuck_after);
    campaign.forks = options.forks;
    campaign.news = false;
    campaign.grace = options.grace;
    campaign.reports_start = options.stuck_after && !campaign.once;
    campaign.is_package = true;
    return campaign;
}

}  // namespace

std::expected<Campaign, Error> campaign_of_service(std::string_view name, const Options& options) {
    return complete({.is_service = true}, name, options);
}

std::expected<Campaign, Error> campaign_of_lock(std::string_view name, const Options& options) {
    return complete({.priority = protocol::Priority{1}, .is_lock = true}, name, options);
}

std::expected<Campaign, Error> campaign_of_job(std::string_view name, std::chrono::seconds per,
                                               const Options& options) {
    auto once = client::once_per(per, options.planned.value_or(std::chrono::system_clock::now() + early_timer));
    if (options.zone != nullptr) once.utc_offset = options.zone->get_info(*once.time).offset;
    once.wait = std::chrono::floor<std::chrono::milliseconds>(
        client::clamped(options.timeout.value_or(client::default_wait_for_slot)));
    once.has_default_wait = !options.timeout;
    once.again = options.again;
    once.makes_up = options.make_up;
    once.time_form = options.make_up ? protocol::session::TimeForm::planned : protocol::session::TimeForm::none;
    return complete({.once = once}, name, options);
}

std::expected<Campaign, Error> campaign_of_set(std::string_view name, int count, const Options& options) {
    const auto set = protocol::ElectionName::parse(name).value_or({});
    const auto objection = protocol::objection_to_shard(set, 0, static_cast<std::uint64_t>(std::max(count, 0)));
    if (!objection.empty()) return bad_request(name, objection);
    return complete({.is_service = true, .shards = static_cast<std::uint16_t>(count)}, name, options);
}

}  // namespace bellwether::calls
