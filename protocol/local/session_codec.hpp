// What processes and their node say to each other about sessions, to frames and back: docs/sessions.md. Maps as in
// local_codec.hpp: unknown keys are ignored, of a key that stands twice the first counts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <span>
#include <string_view>

#include "protocol/local/local_codec.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::protocol::session {

// `type` is the name of the struct: campaign, holds, answer, alive, revoked, resign.
[[nodiscard]] Frame encode(const FromProcess& message);

// Nothing if `type` is none of these, as of a request of people and scripts; or a sentence that says what is wrong.
[[nodiscard]] std::optional<std::expected<FromProcess, BadRequest>> decode_from_process(
    std::span<const std::byte> frame);

// `type`: challenge, joined, held, granted, extended, revoke, refused, announcement.
[[nodiscard]] Frame encode(const FromNode& message, Incarnation incarnation);

struct Heard {
    FromNode message;
    Incarnation incarnation{};  // The life of the node that says it.
    bool is_final{};  // It is a refusal, and another attempt would not help.
};
// Nothing if it is none of them, or a newer version's.
[[nodiscard]] std::optional<Heard> decode_from_node(std::span<const std::byte> frame);

// By the word of docs/sessions.md; nothing if there is no such word.
[[nodiscard]] std::optional<TimeForm> time_form_named(std::string_view word);
inline constexpr std::string_view time_form_rule = "time_form must be date, local, zoned, seconds or planned";

}  // namespace bellwether::protocol::session
