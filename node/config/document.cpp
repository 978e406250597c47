#include "node/config/document.hpp"

// Where toml++ is only headers, as in the static programs, its assertions would end the daemon for a mistake in the
// file, such as `[=a]`. Without them it reports that mistake, as its shared library does.
#define TOML_ASSERT(condition) static_assert(true)
#include <toml++/toml.h>

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

namespace bellwether::node {

namespace {

// The value at which the TOML parser failed.
struct Stumble {
    std::string_view value;  // From its first character to the end of its line.
    bool is_at_line_end{};
};

Stumble stumble_at(std::string_view text, Place error) {
    for (int line = 1; line < error.line; ++line) text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    text = text.substr(0, text.find_first_of("\r\n"));
    const std::string_view before = text.substr(0, static_cast<std::size_t>(error.column));
    const bool is_at_line_end = static_cast<std::size_t>(error.column) > text.size();
    if (!before.contains('=')) return {{}, is_at_line_end};
    text.remove_prefix(before.find_last_of("=[,{") + 1);
    text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
    return {text, is_at_line_end};
}

bool is_one_of(char c, std::string_view characters) { return characters.contains(c); }

// For text without quotes, toml++ reports a malformed number or boolean. This names the likely error instead.
std::optional<std::string> wrong_with_value(std::string_view value, bool ends_line) {
    constexpr std::array<std::string_view, 8> booleans{"yes", "no", "on", "off", "True", "False", "TRUE", "FALSE"};
    const std::string_view word = value.substr(0, value.find_first_of(" \t,]}#"));
    if (std::ranges::contains(booleans, word)) {
        return quote(word) + " is not a boolean: write true or false, without quotes";
    }
    const bool is_number = word.find_first_not_of("0123456789") == std::string_view::npos;
    if (is_number || is_one_of(value.front(), "[{#")) return std::nullopt;
    if (!is_one_of(value.front(), "\"'")) return "text needs straight quotes, as in name = \"alpha\"";
    return ends_line ? std::optional<std::string>{"a string has no closing quote on its line"} : std::nullopt;
}

struct Explanation {
    std::string_view parser;  // A part of what toml++ says.
    std::string_view text;
};

// The first one that fits counts.
constexpr std::array<Explanation, 10> explanations{{
    {"expected keys, tables", "a line is key = value, a [table] or a # comment"},
    {"expected '='", "a key needs = and a value, as in name = \"alpha\""},
    {"expected value", "a key needs a value, as in name = \"alpha\""},
    {"expected ']'", "the [ of a table needs its ] on the same line"},
    {"table: expected key or closing '}', saw '\\", "a table in { } must be on one line"},
    {"expected a comment or whitespace", "a value ends its line: only a # comment may follow"},
    {"existing table 'node'", "each node begins with a line [[node]], in double brackets"},
    {"existing array 'node'", "each node begins with a line [[node]], in double brackets"},
    {"cannot redefine existing array", "the file has this list twice: put both parts together"},
    {"cannot redefine", "the file has this key or table twice: keep one, with all that belongs to it"},
}};

std::string explain_syntax_error(std::string_view text, Place place, std::string_view description) {
    const auto says = [&](std::string_view words) { return description.contains(words); };
    if (says("utf-8")) return "a character is not UTF-8: save the file in that encoding";
    if (!says("cannot redefine") && !says("expected space or tab")) {
        const auto [value, ends_line] = stumble_at(text, place);
        if (const auto wrong = wrong_with_value(value, ends_line)) return *wrong;
    }
    const auto* known = std::ranges::find_if(explanations, [&](const auto& each) { return says(each.parser); });
    if (known != explanations.end()) return std::string{known->text};
    // The parser quotes the file as it is, which may include escape sequences of a terminal.
    return printable(description);
}

Place place_of(const toml::source_position& position) {
    return {static_cast<int>(position.line), static_cast<int>(position.column)};
}

Place place_of(const toml::source_region& source) { return place_of(source.begin); }

// toml++ limits nested brackets but not the dots of a key, and it recurses for both: without this limit, a long
// [a.a.a...] overflows the stack. Each open bracket and each dot is a level.
constexpr std::size_t max_depth = 32;

// Returns the position behind the string that begins at `begin`, or the end of the line if the string is not closed
// there.
std::size_t skip_string(std::string_view text, std::size_t begin) {
    const char quote = text[begin];
    const bool has_lines = text.substr(begin).starts_with(std::string(3, quote));
    const std::string end(has_lines ? 3 : 1, quote);
    std::size_t i = begin + end.size();
    while (i < text.size() && !text.substr(i).starts_with(end)) {
        if (text[i] == '\n' && !has_lines) return i;
        i += quote == '"' && text[i] == '\\' ? 2 : 1;
    }
    i += end.size();
    // A multi-line string may end with quotes of its own before the three that close it.
    while (has_lines && i < text.size() && text[i] == quote) ++i;
    return i;
}

// Returns the position behind the string, comment or single character at `i`.
std::size_t skip(std::string_view text, std::size_t i) {
    if (text[i] == '"' || text[i] == '\'') return skip_string(text, i);
    return text[i] == '#' ? std::min(text.find('\n', i), text.size()) : i + 1;
}

std::optional<ConfigError> find_too_deep_key(std::string_view text) {
    std::vector<std::size_t> depths{0};  // The depth at which values begin, for each open bracket.
    std::size_t depth = 0;
    for (std::size_t i = 0; i < text.size(); i = skip(text, i)) {
        switch (text[i]) {
            case '.': ++depth; break;
            case '[':
            case '{': depths.push_back(++depth); break;
            case ']':
            case '}':
                if (depths.size() > 1) depths.pop_back();
                break;
            case ',':
            case '\n': depth = depths.back(); break;
            default: break;
        }
        if (depth > max_depth) {
            const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(i), '\n');
            return ConfigError{static_cast<int>(line), 1,
                               "nested deeper than " + std::to_string(max_depth) +
                                   " levels: each dot of a key and each open bracket is one"};
        }
    }
    return std::nullopt;
}

Value convert(const toml::node& node);

Table convert_table(const toml::table& source) {
    Table table;
    for (const auto& [key, node] : source) {
        table.entries.push_back({std::string{key.str()}, place_of(key.source()), convert(node)});
    }
    return table;
}

Array convert_array(const toml::array& source) {
    return source | std::views::transform(convert) | std::ranges::to<Array>();
}

// The parser limits the depth, so the recursion ends.
Value convert(const toml::node& node) {
    const Place place = place_of(node.source());
    const Place end = place_of(node.source().end);
    switch (node.type()) {
        case toml::node_type::table: return {place, convert_table(*node.as_table()), end};
        case toml::node_type::array: return {place, convert_array(*node.as_array()), end};
        case toml::node_type::string: return {place, node.as_string()->get(), end};
        case toml::node_type::integer: return {place, node.as_integer()->get(), end};
        case toml::node_type::boolean: return {place, node.as_boolean()->get(), end};
        default: return {place, Foreign{node.is_floating_point() ? "a float" : "a date or time"}, end};
    }
}

}  // namespace

const Entry* Table::find(std::string_view key) const {
    const auto entry = std::ranges::find_if(entries, [&](const Entry& e) { return e.key == key; });
    return entry == entries.end() ? nullptr : &*entry;
}

std::string_view Value::type() const {
    constexpr std::array<std::string_view, 5> names{"a string", "an integer", "a boolean", "an array", "a table"};
    const auto* foreign = std::get_if<Foreign>(&data);
    return foreign == nullptr ? names.at(data.index()) : foreign->type;
}

std::expected<Table, ConfigError> parse_document(std::string_view text) {
    if (auto too_deep = find_too_deep_key(text)) {
        return std::unexpected{*std::move(too_deep)};
    }
    try {
        return convert_table(toml::parse(text));
    } catch (const toml::parse_error& error) {
        const Place place = place_of(error.source());
        return std::unexpected{ConfigError{place.line, place.column,
                                           "not TOML: " + explain_syntax_error(text, place, error.description())}};
    }
}

}  // namespace bellwether::node
