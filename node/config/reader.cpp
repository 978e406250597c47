#include "node/config/reader.hpp"

#include <algorithm>
#include <variant>

#include "node/config/config_error.hpp"
#include "node/config/metadata.hpp"
#include "node/config/values.hpp"

namespace bellwether::node {

namespace {

bool is_name_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
}

// Adds the unit, ms or s, that brings the number closer to the default. If that is out of range, or the key is a
// long time without a default, it names the range instead.
std::string with_unit(std::int64_t number, protocol::Duration usual, protocol::Duration least,
                      protocol::Duration most) {
    const bool is_ms = number > usual / std::chrono::milliseconds{1} / 32;
    const std::string text = std::to_string(number) + (is_ms ? "ms" : "s");
    const auto duration = parse_duration(text);
    const bool has_no_clue = usual < least && least >= std::chrono::seconds{1};
    if (!duration || *duration < least || *duration > most || has_no_clue) {
        return "a duration from " + quote(to_text(least)) + " to " + quote(to_text(most)) +
               ", with one of the units ms, s, m, h and d";
    }
    const std::string shortest = to_text(*duration);
    return quote(text) + (shortest == text ? "" : " or " + quote(shortest));
}

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == '\x7F'; }

}  // namespace

bool is_name(std::string_view text, std::size_t max_size) {
    return !text.empty() && text.size() <= max_size && std::ranges::all_of(text, is_name_character);
}

std::string TableReader::path_of(std::string_view key) const {
    return path_.empty() ? std::string{key} : path_ + "." + std::string{key};
}

void TableReader::report_at(Place place, std::string_view key, const std::string& text) {
    report(errors_, place, path_of(key) + ": " + text);
}

const Value* TableReader::find(std::string_view key) {
    read_keys_.push_back(key);
    const Entry* entry = table_.find(key);
    return entry == nullptr ? nullptr : &entry->value;
}

template <class T>
const T* TableReader::typed(const Value& value, std::string_view key, std::string_view wanted) {
    const T* data = std::get_if<T>(&value.data);
    if (data == nullptr) {
        report_at(value.place, key, "must be " + std::string{wanted} + ", not " + std::string{value.type()});
    }
    return data;
}

template <class Target, class Parse>
std::optional<Place> TableReader::parsed(std::string_view key, Target& into, Parse parse) {
    const Value* value = find(key);
    const auto* text = value == nullptr ? nullptr : typed<std::string>(*value, key, "a string");
    if (text == nullptr) {
        return std::nullopt;
    }
    auto result = parse(*text);
    if (!result) {
        report_at(value->place, key, quote(*text) + " " + result.error().why);
        return std::nullopt;
    }
    into = *std::move(result);
    return value->place;
}

std::optional<Place> TableReader::text(std::string_view key, std::string& into, std::size_t max_size) {
    return parsed(key, into, [&](const std::string& text) -> Parsed<std::string> {
        if (text.size() > max_size || std::ranges::any_of(text, is_control)) {
            return refused("must be at most " + std::to_string(max_size) + " bytes, none of them a control character");
        }
        return text;
    });
}

std::optional<Place> TableReader::lines(std::string_view key, std::string& into, std::size_t max_size) {
    return parsed(key, into, [&](const std::string& written) -> Parsed<std::string> {
        const auto is_wrong = [](char c) { return is_control(c) && c != '\n' && c != '\t'; };
        if (written.size() > max_size || std::ranges::any_of(written, is_wrong)) {
            return refused("must be at most " + std::to_string(max_size) +
                           " bytes, without control characters other than line breaks and tabs");
        }
        return written;
    });
}

std::optional<Place> TableReader::group(std::string_view key, std::string& into, std::size_t max_size) {
    const Entry* entry = table_.find(key);
    if (entry == nullptr || !std::holds_alternative<std::int64_t>(entry->value.data)) return text(key, into, max_size);
    std::int64_t number{};
    const auto place = integer_in(key, number, 0, max_group_id);
    if (place) into = std::to_string(number);
    return place;
}

std::optional<Place> TableReader::directory(std::string_view key, std::filesystem::path& into, std::size_t max_size) {
    std::string written = into.string();
    const auto place = text(key, written, max_size);
    into = written;
    return place;
}

std::optional<Place> TableReader::name(std::string_view key, std::string& into, std::size_t max_size) {
    return parsed(key, into, [&](const std::string& text) -> Parsed<std::string> {
        if (!is_name(text, max_size)) {
            return refused("must be 1 to " + std::to_string(max_size) + " of [a-zA-Z0-9_-]");
        }
        return text;
    });
}

std::optional<Place> TableReader::endpoint(std::string_view key, Endpoint& into) {
    return parsed(key, into, parse_endpoint);
}

std::optional<Place> TableReader::local_endpoint(std::string_view key, std::optional<Endpoint>& into) {
    return parsed(key, into, parse_local_endpoint);
}

std::optional<Place> TableReader::bind(std::string_view key, std::optional<Endpoint>& into) {
    return parsed(key, into, parse_bind);
}

std::optional<Place> TableReader::http(std::string_view key, std::optional<Endpoint>& into) {
    return parsed(key, into, parse_http);
}

std::optional<Place> TableReader::boolean(std::string_view key, bool& into) {
    const Value* value = find(key);
    const auto* boolean = value == nullptr ? nullptr : typed<bool>(*value, key, "true or false");
    if (boolean == nullptr) {
        return std::nullopt;
    }
    into = *boolean;
    return value->place;
}

std::optional<Place> TableReader::duration(std::string_view key, protocol::Duration& into, protocol::Duration least,
                                           protocol::Duration most) {
    const Value* value = find(key);
    if (value == nullptr) {
        return std::nullopt;
    }
    const auto* number = std::get_if<std::int64_t>(&value->data);
    if (number != nullptr && *number != 0) {
        report_at(value->place, key, "a bare number has no unit: write " + with_unit(*number, into, least, most));
        return std::nullopt;
    }
    const std::string zero = "0";
    const auto* text =
        number != nullptr ? &zero : typed<std::string>(*value, key, "a string such as " + quote(to_text(into)));
    if (text == nullptr) {
        return std::nullopt;
    }
    const auto parsed = parse_duration(*text);
    if (!parsed) {
        report_at(value->place, key, quote(*text) + " " + parsed.error().why);
        return std::nullopt;
    }
    const auto duration = *parsed;
    if (duration < least || duration > most) {
        report_at(value->place, key,
                  "must be from " + to_text(least) + " to " + to_text(most) + ", not " + to_text(duration));
        return std::nullopt;
    }
    into = duration;
    return value->place;
}

std::optional<Place> TableReader::texts(std::string_view key, std::vector<std::string>& into, std::size_t least,
                                        std::size_t most) {
    const Value* value = find(key);
    if (value == nullptr) {
        return std::nullopt;
    }
    if (const auto* text = std::get_if<std::string>(&value->data)) {
        into = {*text};
        return value->place;
    }
    const auto* array = typed<Array>(*value, key, "a string or an array of strings");
    if (array == nullptr) {
        return std::nullopt;
    }
    if (array->size() < least || array->size() > most) {
        report_at(
            value->place, key,
            "must be a string or an array of " + std::to_string(least) + " to " + std::to_string(most) + " strings");
        return std::nullopt;
    }
    std::vector<std::string> all;
    for (const Value& each : *array) {
        const auto* text = typed<std::string>(each, key, "an array of strings only");
        if (text == nullptr) {
            return std::nullopt;
        }
        all.push_back(*text);
    }
    into = std::move(all);
    return value->place;
}

std::optional<Place> TableReader::host_names(std::string_view key, std::vector<std::string>& into) {
    constexpr std::size_t most_names = 256;
    std::vector<std::string> names;
    const auto place = texts(key, names, 0, most_names);
    for (std::string& each : names) {
        auto result = parse_host_name(each);
        if (!result) {
            report_at(*place, key, quote(each) + " " + result.error().why);
            return std::nullopt;
        }
        each = *std::move(result);
    }
    if (place) into = std::move(names);
    return place;
}

std::optional<Place> TableReader::metadata(std::string_view key, std::vector<std::uint8_t>& into) {
    const Entry* entry = table(key);
    if (entry == nullptr) {
        return std::nullopt;
    }
    into = encode_metadata(std::get<Table>(entry->value.data), entry->place, errors_);
    return entry->place;
}

std::optional<Place> TableReader::integer_in(std::string_view key, std::int64_t& into, std::int64_t least,
                                             std::int64_t most) {
    const Value* value = find(key);
    const auto* number = value == nullptr ? nullptr : typed<std::int64_t>(*value, key, "an integer");
    if (number == nullptr) {
        return std::nullopt;
    }
    if (*number < least || *number > most) {
        report_at(value->place, key,
                  "must be from " + std::to_string(least) + " to " + std::to_string(most) + ", not " +
                      std::to_string(*number));
        return std::nullopt;
    }
    into = *number;
    return value->place;
}

std::optional<Place> TableReader::choice_of(std::string_view key, std::size_t& index,
                                            std::span<const std::string_view> words) {
    const Value* value = find(key);
    const auto* text = value == nullptr ? nullptr : typed<std::string>(*value, key, "a string");
    if (text == nullptr) {
        return std::nullopt;
    }
    const auto word = std::ranges::find(words, *text);
    if (word == words.end()) {
        report_at(value->place, key, "no such value " + quote(*text) + "; " + suggestion(*text, words));
        return std::nullopt;
    }
    index = static_cast<std::size_t>(word - words.begin());
    return value->place;
}

const Entry* TableReader::table(std::string_view key) {
    const Value* value = find(key);
    const bool good = value != nullptr && typed<Table>(*value, key, "a table") != nullptr;
    return good ? table_.find(key) : nullptr;
}

const Entry* TableReader::tables(std::string_view key) {
    const std::string wanted = "a list of tables, [[" + std::string{key} + "]]";
    const Value* value = find(key);
    const auto* array = value == nullptr ? nullptr : typed<Array>(*value, key, wanted);
    if (array == nullptr) {
        return nullptr;
    }
    const bool good =
        std::ranges::all_of(*array, [&](const Value& each) { return typed<Table>(each, key, wanted) != nullptr; });
    return good ? table_.find(key) : nullptr;
}

void TableReader::require(std::string_view key, std::string_view example) {
    if (!has(key)) {
        report_at(place_, key, "missing: write " + std::string{key} + " = " + std::string{example});
    }
}

void TableReader::refuse(std::string_view key, const std::string& why) {
    if (const Value* value = find(key)) {
        report_at(value->place, key, why);
    }
}

void TableReader::refuse_unknown_keys(std::string (*advice)(std::string_view key)) {
    for (const Entry& entry : table_.entries) {
        if (!std::ranges::contains(read_keys_, entry.key)) {
            const std::string home = advice(entry.key);
            report(errors_, entry.place,
                   (path_.empty() ? "" : path_ + ": ") + "no such key " + quote(entry.key) + "; " +
                       (home.empty() ? suggestion(entry.key, read_keys_) : home));
        }
    }
}

}  // namespace bellwether::node
