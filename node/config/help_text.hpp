// The text of --help, for all programs.
#pragma once

#include <string>
#include <string_view>

namespace bellwether::node {

inline constexpr const char* where_the_manual_is =
    "Messages name pages of the manual, such as docs/recovery.md. An installation has them below "
    "/usr/share/doc/bellwether, or below share/doc/bellwether of the prefix that you have chosen.";

// Breaks each line that is wider than 80 columns between words. The description of an option goes on in its column,
// and an example goes on after a backslash, so that it can still be pasted.
[[nodiscard]] std::string fitted_help(std::string_view help);

}  // namespace bellwether::node
