// Formats rows of text as aligned columns.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "protocol/status/remark.hpp"
#include "tools/cli/text/screen.hpp"

namespace bellwether::cli {

[[nodiscard]] Colour colour_of(protocol::Tone tone);

struct Cell {
    Cell(std::string content, Colour paint = Colour::none) : text{std::move(content)}, colour{paint} {}
    Cell(const char* content) : text{content} {}
    Cell(protocol::Remark remark) : text{std::move(remark.text)}, colour{colour_of(remark.tone)} {}

    std::string text;
    Colour colour = Colour::none;
    bool is_whole = false;  // In the first row: the column is not made narrower.
};

using Row = std::vector<Cell>;

// Returns one line per row, with two blanks between columns and none at the end of a line. If the table is wider than
// the screen, its widest columns are made narrower: the last one has several lines then, the others are shortened.
[[nodiscard]] std::string table(const std::vector<Row>& rows, const Screen& screen = {});

// For a cell that may be empty.
[[nodiscard]] inline std::string or_dash(std::string text) { return text.empty() ? "-" : std::move(text); }

// The first row of a table.
[[nodiscard]] Row heading(const std::vector<std::string>& names);

}  // namespace bellwether::cli
