#include "protocol/local/session_codec.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/base/params.hpp"
#include "protocol/base/refusals.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/base/slot.hpp"
#include "protocol/local/local_fields.hpp"
#include "protocol/msgpack/map_writer.hpp"
#include "protocol/msgpack/metadata.hpp"
#include "protocol/msgpack/received_map.hpp"

namespace bellwether::protocol::session {

namespace {

constexpr std::uint64_t max_pid = std::numeric_limits<std::int32_t>::max();
constexpr std::array<std::string_view, 6> time_form_words{"", "date", "local", "zoned", "seconds", "planned"};

// --- From the process: the word, its fields, and why those of a frame are none ("" if they are good) ---

void write(MapWriter& map, const Condition& condition) {
    map.field("health", to_string(condition.health));
    map.field("check", condition.text);
}
// "" if it is good, or not there.
std::string read(const ReceivedMap& map, std::optional<Condition>& condition) {
    if (!map.has("health")) return "";
    std::string word;
    const auto health = map.read("health", word) ? health_named(word) : std::nullopt;
    if (!health) return "health must be passes, unsure or fails";
    condition = Condition{.health = *health};
    const bool good = map.read("check", condition->text) && condition->text.size() <= max_check_text;
    return good ? "" : "check must be a text, at most " + std::to_string(max_check_text) + " bytes long";
}

std::string read(const ReceivedMap& map, std::optional<Priority>& wanted) {
    std::uint64_t priority = 0;
    if (!map.read("priority", priority, max_priority)) {
        return "priority must be an unsigned integer, at most " + std::to_string(max_priority);
    }
    if (map.has("priority")) wanted = Priority{static_cast<std::uint16_t>(priority)};
    return "";
}

// Whole milliseconds, left out if there are none.
void write_span(MapWriter& map, std::string_view key, Duration span) {
    if (span > Duration{}) map.field(key, std::chrono::ceil<std::chrono::milliseconds>(span).count());
}
std::string read_span(const ReceivedMap& map, std::string_view key, Duration& span) {
    std::uint64_t whole = 0;
    if (!map.read(key, whole, max_hold / 1ms)) return std::string{key} + " must be whole milliseconds, at most 24 h";
    span = std::chrono::milliseconds{whole};
    return "";
}

// How a run has ended, as `alive` and `resign` say it.
void write_end(MapWriter& map, std::optional<std::uint8_t> exit_status, Failure failure) {
    if (exit_status) map.field("status", *exit_status);
    if (failure == Failure::early) map.field("failure", std::string_view{"early"});
    if (failure == Failure::out_of_memory) map.field("failure", std::string_view{"out_of_memory"});
    if (failure == Failure::stuck) map.field("failure", std::string_view{"stuck"});
}
std::string read_end(const ReceivedMap& map, std::optional<std::uint8_t>& exit_status, Failure& failure) {
    std::uint64_t status = 0;
    if (!map.read("status", status, UINT8_MAX)) return "status must be an exit status from 0 to 255";
    if (map.has("status")) exit_status = static_cast<std::uint8_t>(status);
    std::string word;
    if (!map.read("failure", word)) return "failure must be a word";
    if (word == "early") failure = Failure::early;
    if (word == "out_of_memory") failure = Failure::out_of_memory;
    if (word == "stuck") failure = Failure::stuck;
    return "";
}

std::string_view period_key(const Once& once) {
    return once.makes_up ? "make_up_per" : once.again ? "again_per" : "once_per";
}
bool is_call(const ReceivedMap& map) { return map.has("once_per") || map.has("again_per") || map.has("make_up_per"); }

void write(MapWriter& map, const Once& once) {
    map.field(period_key(once), once.per.count());
    if (once.wait) map.field("wait_ms", once.wait->count());
    if (once.has_default_wait) map.field("default_wait", true);
    if (once.command != 0) map.field("command", once.command);
    if (!once.obstacle.empty()) map.field("obstacle", once.obstacle);
    if (once.time) map.field("time", once.time->time_since_epoch().count());
    if (once.utc_offset) map.field("utc_offset", once.utc_offset->count());
    if (once.makes_up && once.again) map.field("again", true);
    if (once.makes_up && once.time_form != TimeForm::none)
        map.field("time_form", time_form_words.at(static_cast<std::size_t>(once.time_form)));
}
std::string read_make_up(const ReceivedMap& map, Once& once) {
    if (!map.has("time")) return "make_up_per needs time, a moment in the slot";
    if (!map.read("again", once.again)) return "again must be true or false";
    if (!map.has("time_form")) return "";
    std::string word;
    const auto form = map.read("time_form", word) ? time_form_named(word) : std::nullopt;
    once.time_form = form.value_or(TimeForm::none);
    return form ? "" : std::string{time_form_rule};
}
std::string read(const ReceivedMap& map, Once& once) {
    std::int64_t number = 0;
    once.makes_up = map.has("make_up_per");
    once.again = !once.makes_up && map.has("again_per");
    if (std::string wrong = once.makes_up ? read_make_up(map, once) : ""; !wrong.empty()) return wrong;
    if (!map.read(period_key(once), number, jobs::max_period.count()) || !jobs::is_period(jobs::Seconds{number})) {
        return "once_per is a number of seconds, and " + std::string{jobs::period_rule};
    }
    once.per = jobs::Seconds{number};
    if (!map.read("time", number, jobs::max_unix_time.count())) return "time must be whole seconds since 1970";
    if (map.has("time")) once.time = jobs::TimeOfDay{jobs::Seconds{number}};
    if (!map.read("utc_offset", number, jobs::max_utc_offset.count())) {
        return "utc_offset must be whole seconds east of UTC, at most 18 hours";
    }
    if (map.has("utc_offset")) once.utc_offset = jobs::Seconds{number};
    std::uint64_t whole = 0;
    if (!map.read("wait_ms", whole, std::numeric_limits<std::int64_t>::max()))
        return "wait_ms must be whole milliseconds";
    if (map.has("wait_ms")) once.wait = std::chrono::milliseconds{whole};
    if (!map.read("default_wait", once.has_default_wait)) return "default_wait must be true or false";
    std::uint64_t digest = 0;
    if (!map.read("command", digest, UINT32_MAX)) return "command must be a digest of 32 bits";
    once.command = static_cast<std::uint32_t>(digest);
    return map.read("obstacle", once.obstacle) ? "" : "obstacle must be a text";
}

constexpr std::string_view word_of(const Campaign& /*message*/) { return "campaign"; }
void write(MapWriter& map, const Campaign& campaign) {
    map.field("election", campaign.election);
    if (!campaign.metadata.empty()) map.embed("metadata", campaign.metadata);
    if (campaign.priority) map.field("priority", *campaign.priority);
    if (campaign.forks) map.field("forks", true);
    if (!campaign.news) map.field("news", false);
    if (campaign.condition != Condition{}) write(map, campaign.condition);
    if (campaign.once) write(map, *campaign.once);
    if (campaign.is_service) map.field("service", true);
    if (campaign.stands_back) map.field("stands_back", true);
    if (campaign.reports_start) map.field("reports_start", true);
    if (campaign.is_lock) map.field("lock", true);
    if (campaign.is_inner) map.field("inner", true);
    if (campaign.lock_call != LockCall{}) map.field("lock_call", text(campaign.lock_call));
    if (campaign.kills) map.field("kills", true);
    if (campaign.is_package) map.field("package", true);
    write_span(map, "grace_ms", campaign.grace);
    if (campaign.shards == 0) return;
    map.field("shards", campaign.shards);
    map.field("shard", campaign.shard);
}
std::string read_shard(const ReceivedMap& map, Campaign& campaign) {
    std::uint64_t shards = 0;
    std::uint64_t shard = 0;
    if (!map.has("shard") || !map.read("shards", shards) || !map.read("shard", shard)) {
        return "shards and shard must both be unsigned integers";
    }
    if (is_call(map)) return "a scheduled job has no shards";
    campaign.shards = static_cast<std::uint16_t>(shards);
    campaign.shard = static_cast<std::uint16_t>(shard);
    return objection_to_shard(campaign.election, shard, shards);
}

std::string read(const ReceivedMap& map, Campaign& campaign) {
    if (!map.read("election", campaign.election)) {
        return "election must be a name of 1 to 64 letters, digits, - or _";
    }
    if (!map.read_map("metadata", campaign.metadata)) {
        return "metadata must be a map with text for keys and without floats, at most " + std::to_string(max_metadata) +
               " bytes long and " + std::to_string(max_metadata_depth) + " deep";
    }
    if (std::string wrong = read(map, campaign.priority); !wrong.empty()) return wrong;
    if (!map.read("forks", campaign.forks)) return "forks must be true or false";
    if (!map.read("news", campaign.news)) return "news must be true or false";
    if (!map.read("service", campaign.is_service)) return "service must be true or false";
    if (!map.read("stands_back", campaign.stands_back)) return "stands_back must be true or false";
    if (!map.read("reports_start", campaign.reports_start)) return "reports_start must be true or false";
    if (!map.read("kills", campaign.kills)) return "kills must be true or false";
    if (!map.read("package", campaign.is_package)) return "package must be true or false";
    if (!map.read("lock", campaign.is_lock)) return "lock must be true or false";
    if (!map.read("inner", campaign.is_inner)) return "inner must be true or false";
    std::string words;
    auto lock_call = map.read("lock_call", words) ? parse_lock_call(words) : std::nullopt;
    if (!lock_call) return std::string{"lock_call"} + form_of_lock_call;
    campaign.lock_call = *std::move(lock_call);
    if (campaign.is_lock && (campaign.is_service || map.has("shards") || is_call(map))) {
        return "a lock is no service, shard or scheduled job";
    }
    if (std::string wrong = read_span(map, "grace_ms", campaign.grace); !wrong.empty()) return wrong;
    std::optional<Condition> condition;
    std::string wrong = read(map, condition);
    campaign.condition = condition.value_or(Condition{});
    if (wrong.empty() && (map.has("shards") || map.has("shard"))) return read_shard(map, campaign);
    return wrong.empty() && is_call(map) ? read(map, campaign.once.emplace()) : wrong;
}

constexpr std::string_view word_of(const Holds& /*message*/) { return "holds"; }
void write(MapWriter& map, const Holds& holds) {
    map.field("pid", holds.pid);
    if (!holds.kill) map.field("kill", false);
}
std::string read(const ReceivedMap& map, Holds& holds) {
    std::uint64_t pid = 0;
    if (!map.read("pid", pid, max_pid) || pid == 0) {
        return "pid must be an unsigned integer from 1 to " + std::to_string(max_pid);
    }
    holds.pid = static_cast<std::uint32_t>(pid);
    return map.read("kill", holds.kill) ? "" : "kill must be true or false";
}

constexpr std::string_view word_of(const Answer& /*message*/) { return "answer"; }
void write(MapWriter& map, const Answer& answer) { map.field("nonce", answer.nonce); }
std::string read(const ReceivedMap& map, Answer& answer) {
    const bool good = map.has("nonce") && map.read("nonce", answer.nonce);
    return good ? "" : "nonce must be the unsigned integer of the challenge";
}

constexpr std::string_view word_of(const Alive& /*message*/) { return "alive"; }
void write(MapWriter& map, const Alive& alive) {
    if (alive.condition) write(map, *alive.condition);
    if (alive.has_started) map.field("started", true);
    if (alive.priority) map.field("priority", *alive.priority);
    write_span(map, "stuck_after_ms", std::min<Duration>(alive.stuck_after, max_hold));
    write_end(map, alive.exit_status, alive.failure);
    if (alive.stopped_command) map.field("stopped", *alive.stopped_command);
}
std::string read(const ReceivedMap& map, Alive& alive) {
    if (std::string wrong = read_span(map, "stuck_after_ms", alive.stuck_after); !wrong.empty()) return wrong;
    if (alive.stuck_after == max_hold) alive.stuck_after = Duration::max();  // The longest span stands for `never`.
    if (std::string wrong = read(map, alive.priority); !wrong.empty()) return wrong;
    if (std::string wrong = read_end(map, alive.exit_status, alive.failure); !wrong.empty()) return wrong;
    std::uint64_t pid = 0;
    if (!map.read("stopped", pid, max_pid)) return "stopped must be a pid, or 0";
    if (map.has("stopped")) alive.stopped_command = static_cast<std::uint32_t>(pid);
    return map.read("started", alive.has_started) ? read(map, alive.condition) : "started must be true or false";
}

constexpr std::string_view word_of(const Revoked& /*message*/) { return "revoked"; }
void write(MapWriter& map, const Revoked& revoked) {
    map.field("token", revoked.token);
    if (revoked.is_unused) map.field("unused", true);
    write_span(map, "killed_after_ms", revoked.killed_after);
}
std::string read(const ReceivedMap& map, Revoked& revoked) {
    if (!map.read("unused", revoked.is_unused)) return "unused must be true or false";
    const bool good = map.has("token") && map.read("token", revoked.token);
    if (!good) return "token must be the unsigned integer of the revocation";
    return read_span(map, "killed_after_ms", revoked.killed_after);
}

constexpr std::string_view word_of(const Resign& /*message*/) { return "resign"; }
void write(MapWriter& map, const Resign& resign) {
    if (resign.late) map.field("late", true);
    if (resign.is_unused) map.field("unused", true);
    write_end(map, resign.exit_status, resign.failure);
    write_span(map, "killed_after_ms", resign.killed_after);
}
std::string read(const ReceivedMap& map, Resign& resign) {
    if (std::string wrong = read_end(map, resign.exit_status, resign.failure); !wrong.empty()) return wrong;
    if (!map.read("unused", resign.is_unused)) return "unused must be true or false";
    if (!map.read("late", resign.late)) return "late must be true or false";
    return read_span(map, "killed_after_ms", resign.killed_after);
}

// --- From the node: the word, its fields, and whether those of a frame are all there and good ---

bool has_all(const ReceivedMap& map, std::initializer_list<std::string_view> keys) {
    return std::ranges::all_of(keys, [&](std::string_view key) { return map.has(key); });
}

void write_slot(MapWriter& map, std::optional<jobs::TimeOfDay> slot) {
    if (slot) map.field("slot", slot->time_since_epoch().count());
}

bool read_slot(const ReceivedMap& map, std::optional<jobs::TimeOfDay>& slot) {
    std::int64_t begin = 0;
    if (!map.read("slot", begin, jobs::max_unix_time.count())) return false;
    if (map.has("slot")) slot = jobs::TimeOfDay{jobs::Seconds{begin}};
    return true;
}

constexpr std::string_view word_of(const Challenge& /*message*/) { return "challenge"; }
void write(MapWriter& map, const Challenge& challenge) { map.field("nonce", challenge.nonce); }
bool read_all(const ReceivedMap& map, Challenge& challenge) {
    return has_all(map, {"nonce"}) && map.read("nonce", challenge.nonce);
}

constexpr std::string_view word_of(const Joined& /*message*/) { return "joined"; }
void write(MapWriter& map, const Joined& joined) {
    map.field("session", joined.session);
    write_slot(map, joined.slot);
    if (joined.shards != 0) map.field("shards", joined.shards);
    if (joined.may_bundle) map.field("may_bundle", true);
    write_span(map, "grace_ms", joined.grace);
    if (joined.again) map.field("again", true);
    if (joined.is_lock) map.field("lock", true);
}
bool read_all(const ReceivedMap& map, Joined& joined) {
    std::uint64_t shards = 0;
    if (!map.read("shards", shards, max_shards) || !map.read("may_bundle", joined.may_bundle)) return false;
    joined.shards = static_cast<std::uint16_t>(shards);
    if (!read_span(map, "grace_ms", joined.grace).empty() || !map.read("again", joined.again)) return false;
    if (!map.read("lock", joined.is_lock)) return false;
    return read_slot(map, joined.slot) && has_all(map, {"session"}) && map.read("session", joined.session);
}

constexpr std::string_view word_of(const HeldProcess& /*message*/) { return "held"; }
void write(MapWriter& map, const HeldProcess& held) {
    map.field("pid", held.pid);
    map.field("killable", held.killable);
}
bool read_all(const ReceivedMap& map, HeldProcess& held) {
    std::uint64_t pid = 0;
    const bool good =
        has_all(map, {"pid", "killable"}) && map.read("pid", pid, max_pid) && map.read("killable", held.killable);
    held.pid = static_cast<std::uint32_t>(pid);
    return good;
}

constexpr std::string_view word_of(const Granted& /*message*/) { return "granted"; }
constexpr std::string_view word_of(const Extended& /*message*/) { return "extended"; }

template <class Lease>
void write_lease(MapWriter& map, const Lease& lease) {
    map.field("token", lease.token);
    map.field("valid_until_ns", ns_of(lease.valid_until));
    map.field("clock_ns", ns_of(lease.clock));
}
template <class Lease>
bool read_lease(const ReceivedMap& map, Lease& lease) {
    return has_all(map, {"token", "valid_until_ns", "clock_ns"}) && map.read("token", lease.token) &&
           read_time(map, "valid_until_ns", lease.valid_until) && read_time(map, "clock_ns", lease.clock);
}
void write(MapWriter& map, const Granted& granted) {
    write_lease(map, granted);
    write_slot(map, granted.slot);
    if (!granted.counted_by) return;
    map.field("utc_offset", granted.counted_by->utc_offset.count());
    map.field("offset_time", granted.counted_by->time.time_since_epoch().count());
}
bool read_all(const ReceivedMap& map, Granted& granted) {
    std::int64_t offset = 0;
    std::int64_t time = 0;
    if (!map.read("utc_offset", offset, jobs::max_utc_offset.count())) return false;
    if (!map.read("offset_time", time, jobs::max_unix_time.count())) return false;
    if (map.has("offset_time")) granted.counted_by = {jobs::TimeOfDay{jobs::Seconds{time}}, jobs::Seconds{offset}};
    return read_lease(map, granted) && read_slot(map, granted.slot);
}
void write(MapWriter& map, const Extended& extended) { write_lease(map, extended); }
bool read_all(const ReceivedMap& map, Extended& extended) { return read_lease(map, extended); }

constexpr std::string_view word_of(const Revoke& /*message*/) { return "revoke"; }
void write(MapWriter& map, const Revoke& revoke) {
    map.field("token", revoke.token);
    map.field("reason", to_string(revoke.reason));
    map.field("deadline_ns", ns_of(revoke.deadline));
}
bool read_all(const ReceivedMap& map, Revoke& revoke) {
    return has_all(map, {"token", "deadline_ns"}) && map.read("token", revoke.token) &&
           read_reason(map, revoke.reason) && read_time(map, "deadline_ns", revoke.deadline);
}

void write_wait_up_to(MapWriter& map, std::chrono::seconds span) {
    if (span.count() != 0) map.field("wait_up_to_s", span.count());
}
bool read_wait_up_to(const ReceivedMap& map, std::chrono::seconds& span) {
    std::int64_t seconds = 0;
    const bool is_good = map.read("wait_up_to_s", seconds, jobs::max_period.count());
    span = std::chrono::seconds{seconds};
    return is_good;
}

constexpr std::string_view word_of(const Refused& /*message*/) { return "refused"; }
void write(MapWriter& map, const Refused& refused) {
    map.field("reason", refused.reason);
    map.field("text", refused.text);
    map.field("final", is_final_refusal(refused.reason));
    write_wait_up_to(map, refused.wait_up_to);
}
bool read_all(const ReceivedMap& map, Refused& refused) {
    return map.read("reason", refused.reason) && map.read("text", refused.text) &&
           read_wait_up_to(map, refused.wait_up_to);
}

constexpr std::string_view word_of(const Pending& /*message*/) { return "pending"; }
void write(MapWriter& map, const Pending& pending) {
    map.field("reason", pending.reason);
    map.field("text", pending.text);
    if (pending.is_in_circle) map.field("circle", true);
    write_wait_up_to(map, pending.wait_up_to);
}
bool read_all(const ReceivedMap& map, Pending& pending) {
    return map.read("reason", pending.reason) && map.read("text", pending.text) &&
           map.read("circle", pending.is_in_circle) && read_wait_up_to(map, pending.wait_up_to);
}

constexpr std::string_view word_of(const Announcement& /*message*/) { return "announcement"; }
bool read_all(const ReceivedMap& map, Announcement& announcement) {
    auto read = read_announcement(map);
    if (!read) return false;
    announcement = *std::move(read);
    announcement.valid_until.reset();  // A session acts on what it was granted, not on this.
    return true;
}

// --- Both ---

using Decoded = std::expected<FromProcess, BadRequest>;

template <class Message>
Decoded from_process(const ReceivedMap& map) {
    std::uint64_t id = 0;
    if (!map.read("id", id)) return std::unexpected{BadRequest{0, "id must be an unsigned integer"}};
    if (!is_version(map)) return std::unexpected{BadRequest{id, "v must be 1, the version of this protocol"}};
    Message message;
    std::string wrong = read(map, message);
    if (!wrong.empty()) return std::unexpected{BadRequest{id, std::move(wrong)}};
    return FromProcess{std::move(message)};
}

template <class Message>
std::optional<FromNode> from_node(const ReceivedMap& map) {
    Message message;
    return read_all(map, message) ? std::optional<FromNode>{std::move(message)} : std::nullopt;
}

// The kinds of message are those of the variant: none can be forgotten.
template <class... Messages>
std::optional<Decoded> decode(std::string_view type, const ReceivedMap& map, const std::variant<Messages...>*) {
    std::optional<Decoded> decoded;
    (void)((type == word_of(Messages{}) && (decoded = from_process<Messages>(map), true)) || ...);
    return decoded;
}
template <class... Messages>
std::optional<FromNode> decode_node(std::string_view type, const ReceivedMap& map, const std::variant<Messages...>*) {
    std::optional<FromNode> message;
    (void)((type == word_of(Messages{}) && (message = from_node<Messages>(map), true)) || ...);
    return message;
}

// Written by its own codec, in which the incarnation stands already.
void write_all(MapWriter& map, const Announcement& announcement, Incarnation /*incarnation*/) {
    write_fields(map, announcement, false);
}
template <class Message>
void write_all(MapWriter& map, const Message& message, Incarnation incarnation) {
    map.field("incarnation", incarnation);
    write(map, message);
}

}  // namespace

Frame encode(const FromProcess& message) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    std::visit(
        [&](const auto& each) {
            map.field("type", word_of(each));
            write(map, each);
        },
        message);
    return frame;
}

std::optional<Decoded> decode_from_process(std::span<const std::byte> frame) {
    const auto map = ReceivedMap::parse(frame);
    std::string type;
    if (!map || !map->read("type", type)) return std::nullopt;
    return decode(type, *map, static_cast<const FromProcess*>(nullptr));
}

Frame encode(const FromNode& message, Incarnation incarnation) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    std::visit(
        [&](const auto& each) {
            map.field("type", word_of(each));
            write_all(map, each, incarnation);
        },
        message);
    return frame;
}

std::optional<Heard> decode_from_node(std::span<const std::byte> frame) {
    const auto map = ReceivedMap::parse(frame);
    std::string type;
    Incarnation incarnation;
    if (!map || !is_version(*map) || !map->read("type", type) || !map->read("incarnation", incarnation)) {
        return std::nullopt;
    }
    auto message = decode_node(type, *map, static_cast<const FromNode*>(nullptr));
    if (!message) return std::nullopt;
    Heard heard{*std::move(message), incarnation};
    if (std::holds_alternative<Refused>(heard.message) && !map->read("final", heard.is_final)) return std::nullopt;
    return heard;
}

std::optional<TimeForm> time_form_named(std::string_view word) {
    const auto* found = std::ranges::find(time_form_words, word);
    if (word.empty() || found == time_form_words.end()) return std::nullopt;
    return static_cast<TimeForm>(found - time_form_words.begin());
}

}  // namespace bellwether::protocol::session
