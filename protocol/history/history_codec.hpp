// The answer of control.sock to `history`: docs/control.md lists the fields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol {

// `silent`: the names of the voters that have not answered.
[[nodiscard]] Frame encode_history(std::uint64_t id, const std::vector<Change>& changes,
                                   const std::vector<std::string>& silent);

// One entry of its `changes`. Fields that are missing or not understood keep their defaults.
[[nodiscard]] Change decode_change(std::span<const std::byte> map);

}  // namespace bellwether::protocol
