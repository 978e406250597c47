#include "tests/virtual/sim/story_line.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <iterator>
#include <sstream>
#include <utility>

namespace bellwether::sim {

namespace {

struct Unit {
    std::string_view name;
    double ns;
};
constexpr std::array<Unit, 6> units{{{"ns", 1}, {"us", 1e3}, {"ms", 1e6}, {"s", 1e9}, {"min", 60e9}, {"h", 3600e9}}};
constexpr double longest_ns = 1000 * 3600e9;

std::string in_quotes(std::string_view word) { return "\"" + std::string{word} + "\""; }

}  // namespace

StoryLine::StoryLine(std::string place, std::string_view text) : place_{std::move(place)} {
    std::istringstream words{std::string{text.substr(0, text.find('#'))}};
    words_.assign(std::istream_iterator<std::string>{words}, {});
}

void StoryLine::refuse(const std::string& what) const { throw BadStory{place_ + ": " + what}; }

bool StoryLine::has_number() const {
    return !is_over() && std::ranges::all_of(next(), [](unsigned char c) { return std::isdigit(c) != 0; });
}

bool StoryLine::takes(std::string_view word) {
    if (is_over() || next() != word) return false;
    ++next_;
    return true;
}

std::string StoryLine::word(std::string_view what) {
    if (is_over()) refuse("the line ends where " + std::string{what} + " should stand");
    return words_[next_++];
}

std::string StoryLine::rest(std::string_view what) {
    std::string text = word(what);
    while (!is_over()) text += " " + words_[next_++];
    return text;
}

Duration StoryLine::span(std::string_view what) {
    const std::string text = word(what);
    double value = 0;
    const char* end = text.data() + text.size();
    const auto [stopped, error] = std::from_chars(text.data(), end, value);
    const std::string_view name{stopped, static_cast<std::size_t>(end - stopped)};
    const auto* const unit = std::ranges::find_if(units, [&](const Unit& one) { return one.name == name; });
    if (error != std::errc{} || unit == units.end() || !(std::abs(value * unit->ns) <= longest_ns)) {
        refuse(std::string{what} + " must be a time like 250us, 1.5ms, 2s or 1h, up to 1000h, not " + in_quotes(text));
    }
    return Duration{std::llround(value * unit->ns)};
}

std::int64_t StoryLine::number(std::string_view what, std::int64_t least, std::int64_t most) {
    const std::string text = word(what);
    std::int64_t value = 0;
    const char* end = text.data() + text.size();
    const auto [stopped, error] = std::from_chars(text.data(), end, value);
    if (error != std::errc{} || stopped != end || value < least || value > most) {
        refuse(std::string{what} + " must be a number from " + std::to_string(least) + " to " + std::to_string(most) +
               ", not " + in_quotes(text));
    }
    return value;
}

protocol::NodeId StoryLine::node(std::size_t nodes) {
    if (nodes == 0) refuse("no node is there yet: begin with lines like \"node 1\"");
    return {static_cast<std::uint16_t>(number("the node", 1, static_cast<std::int64_t>(nodes)))};
}

protocol::ElectionName StoryLine::election() {
    const std::string text = word("the name of an election");
    const auto name = protocol::ElectionName::parse(text);
    if (!name) refuse("an election is named by 1 to 64 of a-z, A-Z, 0-9, _ and -, not by " + in_quotes(text));
    return *name;
}

}  // namespace bellwether::sim
