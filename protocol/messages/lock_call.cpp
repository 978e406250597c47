#include "protocol/messages/lock_call.hpp"

#include <charconv>
#include <ranges>

namespace bellwether::protocol {

namespace {

std::optional<OuterLock> parse_outer_lock(std::string_view word) {
    const bool is_blocked = word.starts_with("blocks=");
    if (!is_blocked && !word.starts_with("inside=")) return std::nullopt;
    word.remove_prefix(word.find('=') + 1);
    const std::size_t colon = word.find(':');
    const auto name = ElectionName::parse(word.substr(0, colon));
    if (!name || colon == std::string_view::npos) return std::nullopt;
    word.remove_prefix(colon + 1);
    Token token;
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), token.value);
    if (error != std::errc{} || end != word.data() + word.size()) return std::nullopt;
    return OuterLock{*name, token, is_blocked};
}

}  // namespace

std::string text(const LockCall& call) {
    std::string words = call.is_endless ? "endless" : "";
    for (const OuterLock& outer : call.around) {
        if (!words.empty()) words += ' ';
        words +=
            (outer.is_blocked ? "blocks=" : "inside=") + outer.name.str() + ':' + std::to_string(outer.token.value);
    }
    return words;
}

std::optional<LockCall> parse_lock_call(std::string_view words) {
    LockCall call;
    for (const auto part : std::views::split(words, ' ')) {
        if (const std::string_view word{part}; word == "endless") {
            call.is_endless = true;
        } else if (!word.empty()) {
            const auto outer = parse_outer_lock(word);
            if (!outer || call.around.size() == max_outer_locks) return std::nullopt;
            call.around.push_back(*outer);
        }
    }
    return call;
}

}  // namespace bellwether::protocol
