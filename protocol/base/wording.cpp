#include "protocol/base/wording.hpp"

#include <algorithm>
#include <array>

namespace bellwether::protocol {

namespace {

std::size_t announced_size(unsigned char first) {
    if (first < 0x80) return 1;
    if (first < 0xc2 || first > 0xf4) return 0;
    return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

struct Unit {
    Duration size;
    const char* name;
};

std::string in(const Unit& unit, Duration duration) {
    const auto whole = duration / unit.size;
    const auto tenths = duration % unit.size / (unit.size / 10);
    const bool is_exact_enough = whole >= 10 || tenths == 0;
    return std::to_string(whole) + (is_exact_enough ? "" : "." + std::to_string(tenths)) + " " + unit.name;
}

}  // namespace

std::string text(Duration duration) {
    using namespace std::chrono_literals;
    static constexpr std::array units{Unit{1h, "h"}, Unit{1min, "min"}, Unit{1s, "s"}, Unit{1ms, "ms"}};
    if (duration < Duration::zero()) return "-" + text(duration == Duration::min() ? Duration::max() : -duration);
    for (const Unit& unit : units) {
        if (duration >= unit.size) return in(unit, duration);
    }
    return std::to_string(duration / 1us) + " us";
}

std::string joined(const std::vector<std::string>& names) { return joined_up_to(3, names); }

std::string joined_in_full(const std::vector<std::string>& names) { return joined_up_to(names.size(), names); }

std::string joined_up_to(std::size_t most, const std::vector<std::string>& names) {
    const std::size_t named = names.size() > most ? most - 1 : names.size();
    std::string text;
    for (std::size_t i = 0; i < named; ++i) {
        text += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
    }
    return named == names.size() ? text : text + " and " + std::to_string(names.size() - named) + " more";
}

std::string amount(std::size_t count, const std::string& noun) {
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string error_of_clock(std::uint64_t judged, std::uint64_t right) {
    constexpr std::uint64_t tolerance_s = 120;
    const std::uint64_t apart = std::max(judged, right) - std::min(judged, right);
    if (apart < tolerance_s) return "";
    return std::to_string((apart + 30) / 60) + (judged > right ? " min ahead of" : " min behind");
}

std::size_t character_size(std::string_view text) {
    const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
    const unsigned char first = byte(0);
    const std::size_t size = announced_size(first);
    if (size > text.size()) return 0;
    for (std::size_t i = 1; i < size; ++i) {
        if ((byte(i) & 0xc0U) != 0x80) return 0;
    }
    // Written longer than need be, half a surrogate, or beyond the last character.
    const bool is_impossible = (first == 0xe0 && byte(1) < 0xa0) || (first == 0xed && byte(1) > 0x9f) ||
                               (first == 0xf0 && byte(1) < 0x90) || (first == 0xf4 && byte(1) > 0x8f);
    return is_impossible ? 0 : size;
}

void mend_utf8(std::span<char> text) {
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t size = character_size({&text[at], text.size() - at});
        if (size == 0) text[at] = '?';
        at += std::max<std::size_t>(size, 1);
    }
}

std::string_view cut(std::string_view text, std::size_t size) {
    if (text.size() <= size) return text;
    while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80) --size;
    return text.substr(0, size);
}

}  // namespace bellwether::protocol
