#include "tools/cli/options/slot_option.hpp"

#include <algorithm>
#include <cstddef>
#include <ctime>
#include <string_view>

#include "protocol/base/slot.hpp"

namespace bellwether::cli {

namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

bool is_digit(char letter) { return letter >= '0' && letter <= '9'; }

// Takes the beginning of the text if it has this form, in which a 0 stands for any digit. Returns what it took.
std::string take_form(std::string_view& text, std::string_view form) {
    const auto fits = [](char letter, char wanted) { return wanted == '0' ? is_digit(letter) : letter == wanted; };
    const std::string_view head = text.substr(0, form.size());
    if (!std::ranges::equal(head, form, fits)) return "";
    text.remove_prefix(form.size());
    return std::string{head};
}

int two_digits_at(const std::string& text, std::size_t place) {
    return text.size() > place ? std::stoi(text.substr(place, 2)) : 0;
}

// "Z", "+01:00", " UTC", " UTC-05:00"
std::optional<seconds> offset_in(std::string_view text) {
    if (text == "Z" || text == " UTC") return seconds{};
    take_form(text, " UTC");
    const std::string zone = take_form(text, text.starts_with('-') ? "-00:00" : "+00:00");
    const seconds offset = hours{two_digits_at(zone, 1)} + minutes{two_digits_at(zone, 4)};
    if (zone.empty() || !text.empty() || offset > protocol::jobs::max_utc_offset) return std::nullopt;
    return zone.front() == '-' ? -offset : offset;
}

}  // namespace

std::optional<SlotTime> slot_time_in(const std::string& text) {
    // A shorter number is more likely a date without dashes.
    if (text.size() == 10 && std::ranges::all_of(text, is_digit))
        return SlotTime{std::chrono::sys_seconds{seconds{std::stoll(text)}}};

    std::string_view rest = text;
    const std::string date = take_form(rest, "0000-00-00");
    if (date.empty()) return std::nullopt;
    std::string clock = take_form(rest, rest.starts_with('T') ? "T00:00" : " 00:00");
    if (!clock.empty()) clock += take_form(rest, ":00");
    std::tm wanted{};
    wanted.tm_year = std::stoi(date) - 1900;
    wanted.tm_mon = two_digits_at(date, 5) - 1;
    wanted.tm_mday = two_digits_at(date, 8);
    wanted.tm_hour = two_digits_at(clock, 1);
    wanted.tm_min = two_digits_at(clock, 4);
    wanted.tm_sec = two_digits_at(clock, 7);
    wanted.tm_isdst = -1;
    const std::optional<seconds> offset = offset_in(rest);
    if (!rest.empty() && !offset) return std::nullopt;

    std::tm found = wanted;
    const seconds time = seconds{offset ? ::timegm(&found) : std::mktime(&found)} - offset.value_or(seconds{});
    const bool exists = found.tm_mon == wanted.tm_mon && found.tm_mday == wanted.tm_mday &&
                        (clock.empty() || (found.tm_hour == wanted.tm_hour && found.tm_min == wanted.tm_min));
    if (!exists || time < seconds{} || time > protocol::jobs::max_unix_time) return std::nullopt;
    return SlotTime{std::chrono::sys_seconds{time}, offset, clock.empty()};
}

}  // namespace bellwether::cli
