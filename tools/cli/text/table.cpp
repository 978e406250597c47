#include "tools/cli/text/table.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>

#include "node/config/config_error.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t gap = 2;
constexpr std::size_t narrowest_column = 6;

std::vector<std::size_t> widths_of(const std::vector<Row>& rows) {
    std::vector<std::size_t> widths;
    for (const Row& row : rows) {
        widths.resize(std::max(widths.size(), row.size()));
        for (std::size_t column = 0; column < row.size(); ++column) {
            widths[column] = std::max(widths[column], width_of(node::printable(row[column].text)));
        }
    }
    return widths;
}

void fit(std::vector<std::size_t>& widths, const Row& heads, std::size_t limit) {
    std::size_t total = std::ranges::fold_left(widths, gap * (widths.size() - 1), std::plus{});
    const auto flexible = [&](std::size_t column) {
        return column < heads.size() && heads[column].is_whole ? 0 : widths[column];
    };
    while (total > limit) {
        std::size_t widest = 0;
        for (std::size_t column = 1; column < widths.size(); ++column) {
            if (flexible(column) > flexible(widest)) widest = column;
        }
        if (flexible(widest) <= narrowest_column) return;
        --widths[widest];
        --total;
    }
}

}  // namespace

Colour colour_of(protocol::Tone tone) {
    constexpr std::array colours{Colour::none, Colour::good, Colour::doubtful, Colour::bad};
    return colours.at(static_cast<std::size_t>(tone));
}

std::string table(const std::vector<Row>& rows, const Screen& screen) {
    auto widths = widths_of(rows);
    if (screen.width > 0 && !widths.empty()) fit(widths, rows.front(), screen.width);
    std::string text;
    for (const Row& row : rows) {
        std::size_t start = 0;  // Of the column.
        std::size_t end = 0;    // Of the line.
        for (std::size_t column = 0; column < row.size(); ++column) {
            const bool is_last = column + 1 == widths.size();
            const std::string cell = is_last ? wrapped(row[column].text, widths[column], start)
                                             : shortened(node::printable(row[column].text), widths[column]);
            if (!cell.empty()) {
                text += std::string(start - end, ' ') + screen.show(cell, row[column].colour);
                end = start + width_of(cell);
            }
            start += widths[column] + gap;
        }
        text += '\n';
    }
    return text;
}

Row heading(const std::vector<std::string>& names) {
    Row row;
    for (const std::string& name : names) row.emplace_back(name, Colour::heading);
    return row;
}

}  // namespace bellwether::cli
