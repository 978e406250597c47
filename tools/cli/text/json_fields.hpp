// Reads JSON that a daemon of any version has sent.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace bellwether::cli {

using Json = nlohmann::ordered_json;

// Return a field of a map. If a version of the daemon does not send it, or sends another type, the result is "", 0,
// false or an empty list.
[[nodiscard]] std::string text_of(const Json& map, std::string_view key);
[[nodiscard]] std::uint64_t number_of(const Json& map, std::string_view key);
[[nodiscard]] bool flag_of(const Json& map, std::string_view key);
[[nodiscard]] const Json& list_of(const Json& map, std::string_view key);

}  // namespace bellwether::cli
