#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/local/local_codec.hpp"
#include "protocol/local/status_codec.hpp"
#include "protocol/status/fields.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

class StatusWriter {
public:
    // `status` has the names of the nodes.
    StatusWriter(MapWriter& map, const Status& status) : map_{map}, status_{status} {}

    [[nodiscard]] bool has_workers() const { return involves_workers(status_); }

    void field(std::string_view key, const auto& value) { map_.field(key, value); }
    void derived(std::string_view key, const auto& value) { field(key, value); }

    template <class Value>
    void field(std::string_view key, const std::vector<Value>& values) {
        map_.list(key, values);
    }

    template <class Value>
    void field(std::string_view key, const std::optional<Value>& value) {
        value ? field(key, *value) : map_.nil(key);
    }

    void field(std::string_view key, const std::vector<Counter>& counters) {
        MapWriter inner = map_.map(key);
        for (const Counter& counter : counters) inner.field(counter.name, counter.value);
    }

    // What is over is 0.
    void time(std::string_view key, Duration duration, Duration unit) {
        field(key, static_cast<std::uint64_t>(std::max(duration, Duration::zero()) / unit));
    }
    void time(std::string_view key, Time at, Duration unit) { time(key, at.time_since_epoch(), unit); }
    void time(std::string_view key, const std::optional<Duration>& duration, Duration unit) {
        duration ? time(key, *duration, unit) : map_.nil(key);
    }

    template <class Enum>
    void word(std::string_view key, Enum value, Enum /*last*/) {
        field(key, word_for(value));
    }

    void node(const std::string& key, NodeId id) {
        map_.name_or_nil(key, status_.name_of(id));
        field(key + "_id", public_id(status_, id));
    }

    void host(const std::string& key, NodeId id) {
        map_.name_or_nil(key, status_.name_of(id));
        field(key + "_id", id);
    }

    void nodes(const std::string& key, const std::vector<NodeId>& ids) {
        field(key, status_.names_of(ids));
        field(key + "_ids", ids);
    }

    void part(std::string_view key, const auto& value) {
        MapWriter inner = map_.map(key);
        write(inner, value);
    }

    template <class Value>
    void parts(std::string_view key, const std::vector<Value>& values) {
        map_.maps(key, values, [&](MapWriter& inner, const Value& value) { write(inner, value); });
    }

private:
    void write(MapWriter& inner, const auto& value) const {
        StatusWriter writer{inner, status_};
        status_fields(writer, value);
    }

    MapWriter& map_;
    const Status& status_;
};

}  // namespace

void write_status_reply(MapWriter& map, std::uint64_t id, const Status& status) {
    map.field("v", local_version);
    map.field("type", std::string_view{"status"});
    map.field("id", id);
    StatusWriter{map, status}.part("status", status);
}

Frame encode_status(std::uint64_t id, const Status& status, const std::vector<Counter>& counters,
                    std::string_view version) {
    Status whole = status;
    whole.counters = counters;
    whole.version = version;
    Frame frame;
    MapWriter map{frame};
    write_status_reply(map, id, whole);
    return frame;
}

}  // namespace bellwether::protocol
