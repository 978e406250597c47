#pragma once

// What only a daemon knows of its own host and its work. It tells the other nodes, so that the status of each shows it.
// No safety rule goes by it. But a stop that waits makes a host a worse successor, and a disk that is full or fails
// holds up a change of the voters.

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/types.hpp"

namespace bellwether::protocol {

// Chooses among the sentences and remedies of one code. A node takes a state that it does not know for `plain`.
enum class TroubleState : std::uint8_t {
    plain,
    restart,  // Of a stop that waits: the work is told to end when the time is over.
    kills_work,  // The work is told to end, and is killed when the time is over.
    awaits_step,  // The work is told to end and cannot be killed. It loses its lease when the time is over.
    command_stopped,  // Of a silent holder.
};

[[nodiscard]] inline std::string_view to_string(TroubleState state) {
    constexpr std::array<std::string_view, 5> words{"plain", "restart", "kills_work", "awaits_step", "command_stopped"};
    const auto place = static_cast<std::size_t>(state);
    return words.at(place < words.size() ? place : 0);
}

// The code of the trouble that names the jobs and locks for which a stop or a restart waits.
[[nodiscard]] constexpr const char* code_of_waiting_stop() { return "stop_waits"; }

struct Trouble {
    std::string code{};  // Of a finding. A node also shows one that it does not know.
    std::string text{};  // Follows a colon.
    TroubleState state{};
    std::uint32_t left_s{};  // Until that state ends.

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
    [[nodiscard]] bool has_waiting_stop() const { return has(code_of_waiting_stop()); }
    friend bool operator==(const SelfReport&, const SelfReport&) = default;
};

}  // namespace bellwether::protocol
