// The types that the value of a key can have, for the rows of key_table.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "node/config/key_table.hpp"
#include "node/config/reader.hpp"
#include "node/config/values.hpp"

namespace bellwether::node::key_types {

template <class T>
struct Type {
    std::function<ValuePlace(TableReader&, std::string_view key, T& into)> read;
    std::function<std::string(const T&)> text{};  // Only needed for keys that nodes compare.
};

// The type that a function of TableReader reads, within these limits.
template <class T, class... Limits>
Type<T> read_by(ValuePlace (TableReader::*read)(std::string_view, T&, Limits...),
                std::type_identity_t<Limits>... limits) {
    return {[=](TableReader& reader, std::string_view key, T& into) { return (reader.*read)(key, into, limits...); }};
}

inline Type<bool> boolean() {
    return {&TableReader::boolean, [](bool value) { return value ? "true" : "false"; }};
}

template <class T>
Type<T> integer(T least, T most) {
    return {read_by(&TableReader::integer<T>, least, most).read, [](T value) { return std::to_string(value); }};
}

inline Type<protocol::Duration> duration(protocol::Duration least, protocol::Duration most) {
    return {read_by(&TableReader::duration, least, most).read, [](protocol::Duration value) { return to_text(value); }};
}

inline Type<std::string> identifier(std::size_t max_size) {
    return {read_by(&TableReader::name, max_size).read, std::identity{}};
}

inline Type<std::string> one_line(std::size_t max_size) {
    return {read_by(&TableReader::text, max_size).read, [](const std::string& value) { return quote(value); }};
}

inline Type<std::string> lines(std::size_t max_size) {
    return {read_by(&TableReader::lines, max_size).read, one_line(max_size).text};
}

// The words are in the order of the enumerators.
template <class Enum>
Type<Enum> one_of(const std::vector<std::string_view>& words) {
    return {[=](TableReader& reader, std::string_view key, Enum& into) { return reader.choice(key, into, words); },
            [=](Enum value) { return std::string{words.at(static_cast<std::size_t>(value))}; }};
}

// A value of this type in a member, or in a member of a member: stored(type, &Config::params, &Params::lease).
template <class T, class Settings, class Part, class... Inner>
KeyValue<Settings> stored(const Type<T>& type, Part Settings::* part, Inner... inner) {
    const auto member = [=](auto& settings) -> auto& { return ((settings.*part).*....*inner); };
    return {
        .read = [=](TableReader& reader, std::string_view key,
                    Settings& into) { return type.read(reader, key, member(into)); },
        .is_same = [=](const Settings& a, const Settings& b) { return member(a) == member(b); },
        .copy = [=](const Settings& from, Settings& to) { member(to) = member(from); },
        .text = [=](const Settings& settings) { return type.text(member(settings)); },
    };
}

}  // namespace bellwether::node::key_types
