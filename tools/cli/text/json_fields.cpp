#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

std::string text_of(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    return found != map.end() && found->is_string() ? found->get<std::string>() : "";
}

std::uint64_t number_of(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    return found != map.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

bool flag_of(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    return found != map.end() && found->is_boolean() && found->get<bool>();
}

const Json& list_of(const Json& map, std::string_view key) {
    static const Json empty = Json::array();
    const auto found = map.find(key);
    return found != map.end() && found->is_array() ? *found : empty;
}

}  // namespace bellwether::cli
