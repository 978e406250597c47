#include "protocol/status/remark.hpp"

#include <array>
#include <cstddef>

namespace bellwether::protocol {

std::string_view to_string(Tone tone) {
    constexpr std::array<std::string_view, 4> names{"plain", "good", "risk", "bad"};
    return names.at(static_cast<std::size_t>(tone));
}

void write_remark(MapWriter& map, std::string_view key, const Remark& remark) {
    MapWriter entry = map.map(key);
    entry.field("text", remark.text);
    entry.field("tone", to_string(remark.tone));
}

}  // namespace bellwether::protocol
