// How text looks on standard output: in colour on a terminal, and no wider than that.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace bellwether::cli {

enum class Colour : std::uint8_t { none, good, doubtful, bad, heading };

struct Screen {
    std::size_t width{};  // In characters; 0 for no limit, as in a pipe.
    bool is_terminal{};
    bool has_colours{};

    // NO_COLOR and TERM=dumb switch the colours off.
    [[nodiscard]] static Screen of_output();

    // Text from other hosts must not send control sequences to a terminal. A program gets it unchanged.
    [[nodiscard]] std::string show(std::string_view text, Colour colour = Colour::none) const;
};

// Breaks a sentence between words into lines of this width, or not if it is 0. All but the first begin with `indent`
// blanks, which do not count.
[[nodiscard]] std::string wrapped(std::string_view sentence, std::size_t width, std::size_t indent);

// Counts UTF-8 characters, not bytes.
[[nodiscard]] std::size_t width_of(std::string_view text);

// Replaces the middle by two dots if the text is longer than `width`, as names often differ at their ends.
[[nodiscard]] std::string shortened(std::string_view text, std::size_t width);

}  // namespace bellwether::cli
