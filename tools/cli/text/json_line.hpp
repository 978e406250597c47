// Writes a JSON object on one line.
#pragma once

#include <string>

namespace bellwether::cli {

// Replaces invalid UTF-8, which file names may contain but JSON may not.
template <class Json>
[[nodiscard]] std::string json_line(const Json& json) {
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace bellwether::cli
