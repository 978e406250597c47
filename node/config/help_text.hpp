// The text of --help, for all programs.
#pragma once

#include <string>
#include <string_view>

namespace bellwether::node {

// Breaks each line that is wider than 80 columns between words. The description of an option goes on in its column,
// and an example goes on after a backslash, so that it can still be pasted.
[[nodiscard]] std::string fitted_help(std::string_view help);

}  // namespace bellwether::node
