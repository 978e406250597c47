#include "node/config/help_text.hpp"

#include <algorithm>
#include <sstream>

namespace bellwether::node {
namespace {

constexpr std::size_t help_width = 80;
constexpr std::size_t description_column = 30;  // CLI11's.

// The last blank before `limit` that is outside quotes; npos if there is none after `first`.
std::size_t place_to_break(std::string_view line, std::size_t first, std::size_t limit, bool is_command) {
    std::size_t place = std::string_view::npos;
    bool is_quoted = false;
    for (std::size_t i = first; i <= limit; ++i) {
        is_quoted ^= is_command && line[i] == '\'';
        const bool is_before_value = is_command && line[i + 1] != '-' && line.substr(0, i).ends_with(" --");
        if (line[i] == ' ' && !is_quoted && !is_before_value) place = i;
    }
    return place;
}

std::string fitted_line(std::string line, bool is_command) {
    const std::size_t begin = std::min(line.find_first_not_of(' '), line.size());
    const std::size_t indent = is_command ? begin + 4 : begin > 0 ? description_column : 0;
    const std::string_view ending = is_command ? " \\\n" : "\n";
    std::string text;
    while (line.size() > help_width) {
        const std::size_t place = place_to_break(line, indent + 1, help_width + 1 - ending.size(), is_command);
        if (place == std::string::npos) break;
        text.append(line, 0, place).append(ending);
        line.replace(0, place + 1, indent, ' ');
    }
    return text + line + '\n';
}

}  // namespace

std::string fitted_help(std::string_view help) {
    std::istringstream lines{std::string{help}};
    std::string text;
    bool is_example = false;
    for (std::string line; std::getline(lines, line);) {
        is_example = line.starts_with("Example") || (is_example && line.starts_with(' '));
        text += fitted_line(line, is_example);
    }
    return text;
}

}  // namespace bellwether::node
