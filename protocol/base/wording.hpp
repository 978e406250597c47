// Numbers and words of the protocol as people read them in a line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::protocol {

// "350 us", "112 ms", "1.5 s", "29 s", "1 h": cut to the unit, with one decimal where one digit stands before it.
[[nodiscard]] std::string text(Duration duration);

// " for 112 ms more"
[[nodiscard]] inline std::string for_more(Duration left) { return " for " + text(left) + " more"; }

// "a", "a and b", "a, b and c", "a, b and 5 more"
[[nodiscard]] std::string joined(const std::vector<std::string>& names);
// Likewise, but only a list of more than `most` names is shortened.
[[nodiscard]] std::string joined_up_to(std::size_t most, const std::vector<std::string>& names);
// "a, b, c and d": no name is left out.
[[nodiscard]] std::string joined_in_full(const std::vector<std::string>& names);

// "1 voter", "3 voters"
[[nodiscard]] std::string amount(std::size_t count, const std::string& noun);

// "60 min ahead of", "3 min behind"; "" if these times of day, in seconds, are less than two minutes apart.
[[nodiscard]] std::string error_of_clock(std::uint64_t judged, std::uint64_t right);

// How many bytes the UTF-8 character at the beginning of `text` has; 0 if there is none. `text` is not empty.
[[nodiscard]] std::size_t character_size(std::string_view text);

// Puts '?' in the place of each byte that is no UTF-8. The size stays, so the text keeps to its limits.
void mend_utf8(std::span<char> text);

// At most so many bytes of UTF-8, without half a character at the end.
[[nodiscard]] std::string_view cut(std::string_view text, std::size_t size);

template <class Tag, class Rep>
[[nodiscard]] std::string text(Strong<Tag, Rep> strong) {
    return std::to_string(strong.value);
}

[[nodiscard]] inline std::string text(std::size_t count) { return std::to_string(count); }

template <class Enum>
    requires std::is_enum_v<Enum>
[[nodiscard]] std::string text(Enum value) {
    return std::string{to_string(value)};
}

}  // namespace bellwether::protocol
