// Names and numbers as parts of a sentence.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace bellwether::cli {

// "a", "a and b", "a, b and c", "a, b and 5 more"
[[nodiscard]] std::string joined(const std::vector<std::string>& names);

// "1 voter", "3 voters"
[[nodiscard]] std::string amount(std::size_t count, const std::string& noun);

// "12 ms", "3.2 s", "5 min"
[[nodiscard]] std::string span_of(std::uint64_t ms);

}  // namespace bellwether::cli
