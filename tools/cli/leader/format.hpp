// Fills in the fields of a text such as "{leader} {metadata.api}" from an announcement.
#pragma once

#include <string>
#include <string_view>

namespace bellwether::cli {

// Throws Failure with exit_bad_call if the text names an unknown field or has an unmatched brace. "{{" and "}}" stand
// for plain braces.
void check_format(std::string_view format);

// Replaces each field by its value in `announcement`, a JSON object: strings without quotes, other values as JSON.
// Throws Failure with exit_unknown if the metadata has no such key.
[[nodiscard]] std::string filled(std::string_view format, const std::string& announcement);

}  // namespace bellwether::cli
