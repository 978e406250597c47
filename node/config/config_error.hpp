// An error in a configuration file: its place, its text, and the word that was probably meant.
#pragma once

#include <compare>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace bellwether::node {

struct Place {
    int line{};  // Counted from 1; 0 stands for the whole file.
    int column{};
    friend auto operator<=>(const Place&, const Place&) = default;
};

// The text says what is wrong and what would be right, in one line.
struct ConfigError {
    int line{};
    int column{};
    std::string text;
    int system_error{};  // The errno, if the file could not be opened or read.
    friend bool operator==(const ConfigError&, const ConfigError&) = default;
};
using ConfigErrors = std::vector<ConfigError>;

// Why a value was refused, worded to follow the quoted value, such as "is too long".
struct Refusal {
    std::string why;
};
template <class T>
using Parsed = std::expected<T, Refusal>;
[[nodiscard]] inline std::unexpected<Refusal> refused(std::string why) {
    return std::unexpected{Refusal{std::move(why)}};
}

void report(ConfigErrors& errors, Place place, std::string text);

void sort_by_place(ConfigErrors& errors);

// `FILE:LINE:COLUMN: text`, or `FILE: text` for an error of the whole file.
[[nodiscard]] std::string to_line(const std::filesystem::path& file, const ConfigError& error);

// For a value that is not ours: spells out the control characters that are not `kept`.
[[nodiscard]] std::string without_controls(std::string_view text, std::string_view kept = "");

// For our own sentences: also spells out the characters that reorder a line or cannot be seen, such as U+202E.
[[nodiscard]] std::string printable(std::string_view text);

// The same, but keeps newlines and tabs.
[[nodiscard]] std::string printable_lines(std::string_view text);

// Quoted and printable; a long text is cut.
[[nodiscard]] std::string quote(std::string_view text);

// How many letters must be inserted, removed, replaced or swapped with a neighbour to turn one word into the other.
[[nodiscard]] std::size_t edit_distance(std::string_view a, std::string_view b);

// The most similar known word; nothing if none is similar enough to be a typing error.
[[nodiscard]] std::optional<std::string_view> nearest(std::string_view word, std::span<const std::string_view> known);

// `did you mean "heartbeat"?`, or `known: a, b, c` if no known word is similar.
[[nodiscard]] std::string suggestion(std::string_view word, std::span<const std::string_view> known);

}  // namespace bellwether::node
