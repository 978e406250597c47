// Reads typed values from one table and reports errors in them. Every key that is read counts as known, so there is
// no separate list of known keys.
#pragma once

#include <concepts>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/config/config_error.hpp"
#include "node/config/document.hpp"
#include "node/config/values.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

// Each function below that returns a place stores the value in `into` if the key exists and is valid. Otherwise it
// returns nothing and `into` keeps its default; an invalid value is reported.
class TableReader {
public:
    // `path` is the table's name in errors: "timing", or "" for the top of the file.
    TableReader(const Table& table, Place place, std::string path, ConfigErrors& errors)
        : table_(table), place_(place), path_(std::move(path)), errors_(errors) {}

    std::optional<Place> text(std::string_view key, std::string& into, std::size_t max_size);
    // Also accepts line breaks and tabs.
    std::optional<Place> lines(std::string_view key, std::string& into, std::size_t max_size);
    std::optional<Place> directory(std::string_view key, std::filesystem::path& into, std::size_t max_size);
    // Accepts a name, or a number with or without quotes.
    std::optional<Place> group(std::string_view key, std::string& into, std::size_t max_size);
    // Accepts 1 to max_size characters of [a-zA-Z0-9_-].
    std::optional<Place> name(std::string_view key, std::string& into, std::size_t max_size);
    std::optional<Place> boolean(std::string_view key, bool& into);
    std::optional<Place> duration(std::string_view key, protocol::Duration& into, protocol::Duration least,
                                  protocol::Duration most);
    std::optional<Place> endpoint(std::string_view key, Endpoint& into);
    // An empty string means none.
    std::optional<Place> local_endpoint(std::string_view key, std::optional<Endpoint>& into);
    std::optional<Place> bind(std::string_view key, std::optional<Endpoint>& into);
    std::optional<Place> http(std::string_view key, std::optional<Endpoint>& into);
    // Accepts a string, or an array of `least` to `most` strings.
    std::optional<Place> texts(std::string_view key, std::vector<std::string>& into, std::size_t least,
                               std::size_t most);
    // Accepts a host name or "*", or an array of them.
    std::optional<Place> host_names(std::string_view key, std::vector<std::string>& into);
    std::optional<Place> metadata(std::string_view key, std::vector<std::uint8_t>& into);

    template <std::unsigned_integral T>
    std::optional<Place> integer(std::string_view key, T& into, T least, T most) {
        std::int64_t value{};
        const auto place = integer_in(key, value, static_cast<std::int64_t>(least), static_cast<std::int64_t>(most));
        if (place) {
            into = static_cast<T>(value);
        }
        return place;
    }

    // The words are in the order of the enumerators.
    template <class Enum>
    std::optional<Place> choice(std::string_view key, Enum& into, std::span<const std::string_view> words) {
        std::size_t index{};
        const auto place = choice_of(key, index, words);
        if (place) {
            into = static_cast<Enum>(index);
        }
        return place;
    }

    // Null if the key is missing or not a table.
    const Entry* table(std::string_view key);
    // Null if the key is missing or not a list of tables.
    const Entry* tables(std::string_view key);

    [[nodiscard]] bool has(std::string_view key) const { return table_.find(key) != nullptr; }

    // Reports a key that is missing; `example` is a valid value.
    void require(std::string_view key, std::string_view example);

    // Reports a key that belongs elsewhere.
    void refuse(std::string_view key, const std::string& why);

    // Reports every key that has not been read. Call this last. `advice` says where a key belongs, or "".
    void refuse_unknown_keys(std::string (*advice)(std::string_view key));

    void report_at(Place place, std::string_view key, const std::string& text);

private:
    const Value* find(std::string_view key);
    template <class T>
    const T* typed(const Value& value, std::string_view key, std::string_view wanted);
    template <class Target, class Parse>
    std::optional<Place> parsed(std::string_view key, Target& into, Parse parse);
    std::optional<Place> integer_in(std::string_view key, std::int64_t& into, std::int64_t least, std::int64_t most);
    std::optional<Place> choice_of(std::string_view key, std::size_t& index, std::span<const std::string_view> words);
    [[nodiscard]] std::string path_of(std::string_view key) const;

    const Table& table_;
    Place place_;
    std::string path_;
    ConfigErrors& errors_;
    std::vector<std::string_view> read_keys_;
};

[[nodiscard]] bool is_name(std::string_view text, std::size_t max_size);

}  // namespace bellwether::node
