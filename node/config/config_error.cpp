#include "node/config/config_error.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace bellwether::node {

namespace {

constexpr std::size_t longest_quotation = 80;

bool is_continuation(char c) { return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U; }

// Never cuts a UTF-8 character in two.
std::string_view cut(std::string_view text) {
    std::size_t size = longest_quotation;
    while (size > 0 && is_continuation(text[size])) {
        --size;
    }
    return text.substr(0, size);
}

// U+0080 to U+009F are control characters too. In UTF-8 they are 0xC2 and a second byte.
bool is_control_at(std::string_view text, std::size_t i) {
    const auto byte_at = [&](std::size_t at) { return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U; };
    const auto is_second = [&](std::size_t at) { return byte_at(at) >= 0x80 && byte_at(at) < 0xA0; };
    const unsigned byte = byte_at(i);
    return byte < 0x20 || byte == 0x7F || (byte == 0xC2 && is_second(i + 1)) ||
           (is_second(i) && i > 0 && byte_at(i - 1) == 0xC2);
}

// Characters that reorder or break a line, or that cannot be seen. Joiners are part of many scripts, so they stay.
constexpr std::array<std::pair<unsigned, unsigned>, 6> hidden_characters{
    {{0x061C, 0x061C}, {0x200B, 0x200B}, {0x200E, 0x200F}, {0x2028, 0x202E}, {0x2060, 0x206F}, {0xFEFF, 0xFEFF}}};

// The character of two or three bytes with which the text begins, if it is one of these; else 0.
unsigned hidden_character(std::string_view text) {
    const auto lead = static_cast<unsigned char>(text.front());
    const std::size_t size = lead >> 5U == 0x6U ? 2 : lead >> 4U == 0xEU ? 3 : 0;
    if (size == 0 || text.size() < size) return 0;
    unsigned code = lead & 0x1FU;
    for (const char byte : text.substr(1, size - 1)) {
        if (!is_continuation(byte)) return 0;
        code = code << 6U | (static_cast<unsigned char>(byte) & 0x3FU);
    }
    const auto has_code = [code](const auto& range) { return range.first <= code && code <= range.second; };
    return (size == 2) == (code < 0x800) && std::ranges::any_of(hidden_characters, has_code) ? code : 0;
}

std::string hex_digits(unsigned number) {
    constexpr std::string_view hex = "0123456789abcdef";
    return {hex[number >> 4U & 0xFU], hex[number & 0xFU]};
}

std::string without_hidden(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const unsigned code = hidden_character(text);
        out += code == 0 ? std::string(1, text.front()) : "\\u{" + hex_digits(code >> 8U) + hex_digits(code) + '}';
        text.remove_prefix(code == 0 ? 1 : code < 0x800 ? 2 : 3);
    }
    return out;
}

}  // namespace

std::string without_controls(std::string_view text, std::string_view kept) {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (!is_control_at(text, i) || kept.contains(text[i])) {
            out += text[i];
        } else {
            out += text[i] == '\n' ? "\\n" : "\\x" + hex_digits(static_cast<unsigned char>(text[i]));
        }
    }
    return out;
}

std::string printable(std::string_view text) { return without_hidden(without_controls(text)); }

std::string printable_lines(std::string_view text) { return without_hidden(without_controls(text, "\n\t")); }

void report(ConfigErrors& errors, Place place, std::string text) {
    errors.push_back({place.line, place.column, std::move(text)});
}

void sort_by_place(ConfigErrors& errors) {
    std::ranges::stable_sort(errors, [](const ConfigError& a, const ConfigError& b) {
        return Place{a.line, a.column} < Place{b.line, b.column};
    });
}

std::string to_line(const std::filesystem::path& file, const ConfigError& error) {
    const std::string place =
        error.line == 0 ? "" : ":" + std::to_string(error.line) + ":" + std::to_string(error.column);
    return printable(file.string() + place + ": " + error.text);
}

std::string quote(std::string_view text) {
    const bool whole = text.size() <= longest_quotation;
    std::string out = "\"";
    for (const char byte : whole ? text : cut(text)) {
        if (byte == '"' || byte == '\\') out += '\\';
        out += byte;
    }
    return printable(out) + (whole ? "\"" : "...\"");
}

namespace {

// No known word is this long, and comparing takes time that grows with the square of the length.
constexpr std::size_t longest_compared_word = 64;

std::size_t allowed_typos(std::string_view word) { return std::max<std::size_t>(1, word.size() / 3); }

}  // namespace

// Computes the optimal string alignment distance, with three rows of its table in memory.
std::size_t edit_distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> before_last(b.size() + 1);
    std::vector<std::size_t> last(b.size() + 1);
    std::vector<std::size_t> row(b.size() + 1);
    for (std::size_t j = 0; j <= b.size(); ++j) {
        row[j] = j;
    }
    for (std::size_t i = 1; i <= a.size(); ++i) {
        std::swap(before_last, last);
        std::swap(last, row);
        row[0] = i;
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const std::size_t replaced = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
            row[j] = std::min({last[j] + 1, row[j - 1] + 1, replaced});
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
                row[j] = std::min(row[j], before_last[j - 2] + 1);
            }
        }
    }
    return row[b.size()];
}

std::optional<std::string_view> nearest(std::string_view word, std::span<const std::string_view> known) {
    if (word.size() > longest_compared_word) {
        return std::nullopt;
    }
    std::optional<std::string_view> found;
    std::size_t least = allowed_typos(word) + 1;
    for (const std::string_view candidate : known) {
        const std::size_t distance = edit_distance(word, candidate);
        if (distance < least) {
            least = distance;
            found = candidate;
        }
    }
    return found;
}

std::string suggestion(std::string_view word, std::span<const std::string_view> known) {
    if (const auto meant = nearest(word, known)) {
        return "did you mean " + quote(*meant) + "?";
    }
    std::string list = "known: ";
    for (const std::string_view candidate : known) {
        list.append(candidate == known.front() ? "" : ", ").append(candidate);
    }
    return list;
}

}  // namespace bellwether::node
