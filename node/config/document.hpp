// Parses TOML text into a tree of values, each with its place in the text. Only this file knows the TOML library.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/config/config_error.hpp"

namespace bellwether::node {

struct Entry;
struct Value;

struct Table {
    std::vector<Entry> entries;  // Sorted by key, each key once.

    [[nodiscard]] const Entry* find(std::string_view key) const;
};

using Array = std::vector<Value>;

// A value of a TOML type that the configuration does not use: a float, a date or a time.
struct Foreign {
    std::string_view type;
};

struct Value {
    Place place;
    std::variant<std::string, std::int64_t, bool, Array, Table, Foreign> data;
    // The place behind the last character; for a table that is not inline, behind its header or first key.
    Place end{};

    // "a string", "an integer" ...
    [[nodiscard]] std::string_view type() const;
};

struct Entry {
    std::string key;
    Place place;  // The place of the key.
    Value value;
};

// Never throws, whatever the text contains. Reports the first syntax error only, because the text behind it has no
// clear meaning.
[[nodiscard]] std::expected<Table, ConfigError> parse_document(std::string_view text);

}  // namespace bellwether::node
