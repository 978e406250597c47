#include "protocol/base/health.hpp"

#include <algorithm>
#include <array>
#include <iterator>

namespace bellwether::protocol {

namespace {

constexpr std::array<std::string_view, 3> health_words{"passes", "unsure", "fails"};

}  // namespace

std::string_view to_string(Health health) { return health_words.at(static_cast<std::size_t>(health)); }

std::optional<Health> health_named(std::string_view word) {
    const auto place = std::ranges::find(health_words, word);
    return place == health_words.end() ? std::nullopt
                                       : std::optional{static_cast<Health>(std::distance(health_words.begin(), place))};
}

std::string words(const Condition& condition) {
    const std::string why = condition.text.empty() ? "" : ": " + condition.text;
    switch (condition.health) {
        case Health::passes: return "passes";
        case Health::unsure: return why.empty() ? "has not passed yet" : "has failed" + why;
        case Health::fails: break;
    }
    return "fails" + why;
}

}  // namespace bellwether::protocol
