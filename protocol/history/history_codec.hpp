// The answer of control.sock to `history`: docs/control.md lists the fields.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/history/change.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::protocol {

// `silent`: the names of the voters that have not answered.
[[nodiscard]] Frame encode_history(std::uint64_t id, const std::vector<Change>& changes,
                                   const std::vector<std::string>& silent);

}  // namespace bellwether::protocol
