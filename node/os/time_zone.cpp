#include "node/os/time_zone.hpp"

#include <strings.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string_view>

namespace bellwether::node {

namespace {

std::string_view variable_or(const char* name, std::string_view otherwise) {
    const char* value = std::getenv(name);
    return value == nullptr || *value == '\0' ? otherwise : value;
}

// For these, UTC is right if the file is missing. /etc/localtime is also what a process without TZ reads.
bool needs_no_file(std::string_view zone) {
    constexpr std::array<std::string_view, 8> names{
        "", "/etc/localtime", "GMT", "Greenwich", "Universal", "UCT", "UTC", "Zulu"};
    if (zone.starts_with("Etc/")) zone.remove_prefix(4);
    const auto is_zone = [&](std::string_view name) {
        return name.size() == zone.size() && ::strncasecmp(name.data(), zone.data(), name.size()) == 0;
    };
    return std::ranges::any_of(names, is_zone) || zone == "GMT0" || zone == "GMT+0" || zone == "GMT-0";
}

// A rule of POSIX begins with a name and an offset, as in JST-9 or <+0330>-3:30.
bool is_zone_rule(std::string_view zone) {
    constexpr std::string_view letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    constexpr std::size_t shortest_name = 3;
    const bool is_quoted = zone.starts_with('<');
    if (is_quoted) zone.remove_prefix(1);
    const std::size_t name_size = is_quoted ? zone.find('>') : zone.find_first_not_of(letters);
    if (name_size == std::string_view::npos || name_size < shortest_name) return false;
    zone.remove_prefix(name_size + (is_quoted ? 1 : 0));
    if (zone.starts_with('+') || zone.starts_with('-')) zone.remove_prefix(1);
    return zone.find_first_of("0123456789") == 0;
}

bool is_zone_file(const std::filesystem::path& file) {
    std::string magic(4, '\0');
    std::ifstream{file}.read(magic.data(), std::ssize(magic));
    return magic == "TZif";
}

}  // namespace

std::optional<std::string> missing_time_zone() {
    std::string_view zone = variable_or("TZ", "");
    if (zone.starts_with(':')) zone.remove_prefix(1);
    if (needs_no_file(zone) || is_zone_rule(zone)) return std::nullopt;
    const auto file = std::filesystem::path{variable_or("TZDIR", "/usr/share/zoneinfo")} / zone;
    if (is_zone_file(file)) return std::nullopt;
    return "TZ is " + std::string{zone} + ", but there is no zone file " + file.string() +
           ": correct the name, install tzdata, or write a rule such as TZ=JST-9";
}

}  // namespace bellwether::node
