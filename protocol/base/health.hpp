// Whether a host is fit to lead, by a check that its operator has configured.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bellwether::protocol {

// A later one is worse.
enum class Health : std::uint8_t {
    passes,
    unsure,  // The check has not passed yet, or failed a moment ago: the host is not chosen, but a leader leads on.
    fails,
};
[[nodiscard]] std::string_view to_string(Health health);
[[nodiscard]] std::optional<Health> health_named(std::string_view word);

inline constexpr std::size_t max_check_text = 1024;

struct Condition {
    Health health{};
    std::string text{};  // What the check said last, for people.
    friend bool operator==(const Condition&, const Condition&) = default;
};

// What the check does: "has failed: no space left", "passes".
[[nodiscard]] std::string words(const Condition& condition);

}  // namespace bellwether::protocol
