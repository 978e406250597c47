// A status in msgpack, and back. encode_status() of local_codec.hpp makes a whole reply.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "protocol/msgpack/map_writer.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// The fields of the reply to request `id`. The caller may add its own.
void write_status_reply(MapWriter& map, std::uint64_t id, const Status& status);

// Nothing if the frame is no reply with a status. Daemons of other versions answer, too: unknown keys are ignored, and
// a member keeps its default if its key is missing or has a value of another kind.
[[nodiscard]] std::optional<Status> decode_status(std::span<const std::byte> frame);

}  // namespace bellwether::protocol
