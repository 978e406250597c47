// A few words that judge something. The command line and the web page both show them, each in its own colours.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol {

enum class Tone : std::uint8_t { plain, good, risk, bad };
[[nodiscard]] std::string_view to_string(Tone tone);

struct Remark {
    std::string text{};
    Tone tone = Tone::plain;
};

void write_remark(MapWriter& map, std::string_view key, const Remark& remark);

}  // namespace bellwether::protocol
