#include "tools/cli/text/words.hpp"

#include <chrono>

#include "protocol/wording.hpp"

namespace bellwether::cli {

std::string joined(const std::vector<std::string>& names) {
    constexpr std::size_t most = 3;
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

std::string span_of(std::uint64_t ms) { return protocol::text(protocol::Duration{std::chrono::milliseconds{ms}}); }

}  // namespace bellwether::cli
