// Names and numbers as parts of a sentence.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "protocol/wording.hpp"

namespace bellwether::cli {

using protocol::amount;
using protocol::joined;

// "12 ms", "3.2 s", "5 min"
[[nodiscard]] std::string span_of(std::uint64_t ms);

}  // namespace bellwether::cli
