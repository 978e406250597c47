#include "tools/cli/text/screen.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <sstream>

#include <sys/ioctl.h>
#include <unistd.h>

#include "node/config/config_error.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t usual_width = 80;
constexpr std::size_t least_width = 40;  // Of a narrower terminal, the terminal itself breaks the lines.

bool wants_colours() {
    const char* refusal = std::getenv("NO_COLOR");
    const char* terminal = std::getenv("TERM");
    return (refusal == nullptr || *refusal == '\0') && terminal != nullptr && *terminal != '\0' &&
           std::string_view{terminal} != "dumb";
}

bool begins_character(char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U; }

// The bytes of the first `count` characters.
std::size_t bytes_of(std::string_view text, std::size_t count) {
    std::size_t byte = 0;
    for (; byte < text.size(); ++byte) {
        if (begins_character(text[byte]) && count-- == 0) break;
    }
    return byte;
}

}  // namespace

Screen Screen::of_output() {
    if (::isatty(STDOUT_FILENO) == 0) return {};
    winsize size{};
    const bool is_known = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
    return {.width = std::max<std::size_t>(is_known ? size.ws_col : usual_width, least_width),
            .has_colours = wants_colours()};
}

std::string Screen::show(std::string_view text, Colour colour) const {
    std::string shown = node::printable_lines(text);
    constexpr std::array<std::string_view, 5> codes{"", "32", "33", "1;31", "1"};
    const std::string_view code = codes.at(static_cast<std::size_t>(colour));
    if (!has_colours || code.empty() || shown.empty()) return shown;
    return "\x1b[" + std::string{code} + "m" + shown + "\x1b[0m";
}

std::string wrapped(std::string_view sentence, std::size_t width, std::size_t indent) {
    std::string line = node::printable(sentence);
    if (width == 0 || width_of(line) <= width) return line;
    std::istringstream words{line};
    std::string text;
    std::size_t column = 0;
    for (std::string word; words >> word;) {
        word = shortened(word, width);
        const bool begins_line = column > 0 && column + 1 + width_of(word) > width;
        if (begins_line) {
            text += '\n' + std::string(indent, ' ');
            column = 0;
        }
        text += (column > 0 ? " " : "") + word;
        column += width_of(word) + (column > 0 ? 1 : 0);
    }
    return text;
}

std::size_t width_of(std::string_view text) {
    return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
}

std::string shortened(std::string_view text, std::size_t width) {
    constexpr std::string_view gap = "..";
    const std::size_t all = width_of(text);
    if (all <= width || width <= gap.size()) return std::string{text.substr(0, bytes_of(text, width))};
    const std::size_t kept = width - gap.size();
    const std::size_t tail = kept / 2;
    std::string cut{text.substr(0, bytes_of(text, kept - tail))};
    cut += gap;
    return cut.append(text.substr(bytes_of(text, all - tail)));
}

}  // namespace bellwether::cli
