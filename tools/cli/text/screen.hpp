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
    bool has_colours{};

    // NO_COLOR and TERM=dumb switch the colours off.
    [[nodiscard]] static Screen of_output();

    // Spells out control characters, also in a pipe: it may end in a log that is read on a terminal.
    [[nodiscard]] std::string show(std::string_view text, Colour colour = Colour::none) const;
};

// Breaks a sentence between words into lines of this width, or not if it is 0. All but the first begin with `indent`
// blanks, which do not count. A line break in the sentence is spelled out.
[[nodiscard]] std::string wrapped(std::string_view sentence, std::size_t width, std::size_t indent);

// Counts UTF-8 characters, not bytes.
[[nodiscard]] std::size_t width_of(std::string_view text);

// Replaces the middle by two dots if the text is longer than `width`, as names often differ at their ends.
[[nodiscard]] std::string shortened(std::string_view text, std::size_t width);

}  // namespace bellwether::cli
