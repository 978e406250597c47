#include "tools/cli/text/words.hpp"

#include <chrono>

#include "protocol/wording.hpp"

namespace bellwether::cli {

std::string span_of(std::uint64_t ms) { return protocol::text(protocol::Duration{std::chrono::milliseconds{ms}}); }

}  // namespace bellwether::cli
