// The reverse of protocol::to_json(). It knows no field, so it also keeps those of a newer daemon.
#pragma once

#include <optional>
#include <string>

#include "protocol/local/local_codec.hpp"

namespace bellwether::cli {

// Nothing if the text is no JSON, or has what no frame has: a fraction, or very deep nesting.
[[nodiscard]] std::optional<protocol::Frame> frame_from_json(const std::string& text);

}  // namespace bellwether::cli
