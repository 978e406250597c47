// A process with many sessions bundles them: one further connection carries their signs of life and their extensions,
// in one message for all. All else stays on the connection of each session. docs/sessions.md has the frames.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol::session {

// From the process, once a second: these sessions are alive, and want their extensions on this connection.
struct Bundle {
    Incarnation incarnation{};  // Of the daemon that has numbered them.
    std::vector<std::uint64_t> sessions{};  // At most max_shards.
    friend bool operator==(const Bundle&, const Bundle&) = default;
};

// The answer: those of them that the daemon knows as sessions of this process.
struct Bundled {
    std::vector<std::uint64_t> sessions{};
    friend bool operator==(const Bundled&, const Bundled&) = default;
};

// Stands for one Extended to each of these sessions.
struct Extensions {
    struct Lease {
        std::uint64_t session{};
        Token token{};
        Time valid_until{};
        friend bool operator==(const Lease&, const Lease&) = default;
    };
    std::vector<Lease> leases{};  // At most max_shards.
    Time clock{};
    friend bool operator==(const Extensions&, const Extensions&) = default;
};

using ToBundle = std::variant<Bundled, Extensions>;

[[nodiscard]] Frame encode_bundle(const Bundle& bundle);
// Nothing if the frame is of another type.
[[nodiscard]] std::optional<std::expected<Bundle, BadRequest>> decode_bundle(std::span<const std::byte> frame);

[[nodiscard]] Frame encode_to_bundle(const ToBundle& message, Incarnation incarnation);
// Nothing if the frame is of another type or another incarnation, or is damaged.
[[nodiscard]] std::optional<ToBundle> decode_to_bundle(std::span<const std::byte> frame, Incarnation incarnation);

}  // namespace bellwether::protocol::session
