// A worker knows too little for some commands.
#pragma once

#include <string>

#include "protocol/status/status.hpp"

namespace bellwether::cli {

// Why a worker does not answer a question: "web-1 is a worker, and keeps no history: ask on a voter (a, b or c)".
[[nodiscard]] std::string ask_a_voter(const protocol::Status& status, const std::string& lack);

}  // namespace bellwether::cli
