#include "protocol/history/history_codec.hpp"

#include <string_view>

#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol {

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

}  // namespace bellwether::protocol
