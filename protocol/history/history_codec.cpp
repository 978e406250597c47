#include "protocol/history/history_codec.hpp"

#include <chrono>
#include <optional>
#include <string_view>

#include "protocol/msgpack/map_writer.hpp"
#include "protocol/msgpack/msgpack_reader.hpp"
#include "protocol/msgpack/received_map.hpp"

namespace bellwether::protocol {

namespace {

using EncodedMap = std::span<const std::byte>;

// The items of the list under this key, each still encoded.
std::vector<EncodedMap> items_under(EncodedMap map, std::string_view key) {
    constexpr std::size_t deepest = 8;
    MsgpackReader in{map, deepest};
    std::vector<EncodedMap> items;
    const auto take_item = [&](EncodedMap& item) {
        const EncodedMap rest = in.rest();
        in.skip();
        item = rest.first(rest.size() - in.rest().size());
    };
    in.inside(2 * in.head().value, [&] {
        while (in.has_more()) in.text(map.size()) == key ? in.list(items, map.size(), take_item) : in.skip();
    });
    return in.ok() ? items : std::vector<EncodedMap>{};
}

// Gives the default of a value that the map lacks, or has in another form.
class FieldsOfMap {
public:
    explicit FieldsOfMap(EncodedMap map) : map_{ReceivedMap::parse(map)} {}

    template <class Value>
    [[nodiscard]] Value get(std::string_view key) const {
        Value value{};
        return map_ && map_->read(key, value) ? value : Value{};
    }

    [[nodiscard]] std::optional<Duration> duration(std::string_view key) const {
        constexpr auto longest = static_cast<std::uint64_t>(Duration::max() / std::chrono::microseconds{1});
        std::uint64_t us = 0;
        if (!map_ || !map_->has(key) || !map_->read(key, us, longest)) return std::nullopt;
        return std::chrono::microseconds{us};
    }

    // Of an enum with `count` values.
    template <class Enum>
    [[nodiscard]] Enum word(std::string_view key, std::uint8_t count, Enum otherwise) const {
        const auto name = get<std::string>(key);
        for (std::uint8_t number = 0; number < count; ++number) {
            if (to_string(Enum{number}) == name) return Enum{number};
        }
        return otherwise;
    }

private:
    std::optional<ReceivedMap> map_;
};

Vote decode_vote(EncodedMap map) {
    const FieldsOfMap fields{map};
    return {.voter = fields.get<std::string>("voter"),
            .candidate = fields.get<std::string>("candidate"),
            .term = fields.get<Term>("term"),
            .verdict = fields.word("verdict", verdict_count, Verdict::limit),
            .after = fields.duration("after_us")};
}

}  // namespace

Frame encode_history(std::uint64_t id, const std::vector<Change>& changes, const std::vector<std::string>& silent) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("type", std::string_view{"history"});
    map.field("id", id);
    map.maps("changes", changes, [](MapWriter& entry, const Change& change) { write_fields(entry, change); });
    map.list("silent", silent);
    return frame;
}

Change decode_change(std::span<const std::byte> map) {
    const FieldsOfMap fields{map};
    Change change;
    change.election = fields.get<ElectionName>("election");
    change.shards = static_cast<std::uint16_t>(fields.get<std::uint64_t>("shards"));
    change.leader = fields.get<std::string>("leader");
    change.term = fields.get<Term>("term");
    change.token = fields.get<Token>("token");
    change.previous = fields.get<std::string>("previous");
    change.previous_term = fields.get<Term>("previous_term");
    change.unix_ms = fields.get<std::uint64_t>("unix_ms");
    change.reason = fields.word("reason", reason_count, Reason::unknown);
    change.cause = fields.word("cause", cause_count, Cause::unknown);
    change.sentence = fields.get<std::string>("sentence");
    change.gap = fields.duration("gap_us");
    change.process_gap = fields.duration("process_gap_us");
    change.detection = fields.duration("detection_us");
    change.vote = fields.duration("vote_us");
    change.announce = fields.duration("announce_us");
    for (const EncodedMap vote : items_under(map, "votes")) change.votes.push_back(decode_vote(vote));
    change.process_died = fields.get<bool>("process_died");
    change.killed_after = fields.duration("killed_after_us").value_or(Duration{});
    change.overrun = fields.word("overrun", static_cast<std::uint8_t>(Overrun::ran_on) + 1, Overrun::killed);
    return change;
}

}  // namespace bellwether::protocol
