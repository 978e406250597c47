#pragma once

// What a daemon finds wrong with its own host. It tells the other nodes, so that the status of each shows it. No rule
// of an election goes by it.

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/types.hpp"

namespace bellwether::protocol {

struct Trouble {
    std::string code{};  // Of a finding. A node also shows one that it does not know.
    std::string text{};  // Follows a colon.

    friend bool operator==(const Trouble&, const Trouble&) = default;
};

inline constexpr std::size_t max_troubles = 8;
inline constexpr std::size_t max_trouble_code = 32;
inline constexpr std::size_t max_trouble_text = 240;

struct SelfReport {
    std::vector<NodeId> unreached{};  // Their heartbeats arrive, and the connection to their vote port fails.
    std::vector<Trouble> troubles{};

    [[nodiscard]] bool has(std::string_view code) const {
        return std::ranges::any_of(troubles, [&](const Trouble& trouble) { return trouble.code == code; });
    }
    friend bool operator==(const SelfReport&, const SelfReport&) = default;
};

}  // namespace bellwether::protocol
