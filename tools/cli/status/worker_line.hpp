// All workers of a mesh in one line, however many there are.
#pragma once

#include <string>

#include "protocol/status/status.hpp"

namespace bellwether::cli {

// "200 workers (at most 256): web-1 leads indexer; web-7 and web-9 miss bravo". "" in a mesh without workers.
[[nodiscard]] std::string worker_line(const protocol::Status& status);

// Why a worker does not answer a question: "web-1 is a worker, and keeps no history: ask on a voter (a, b or c)".
[[nodiscard]] std::string ask_a_voter(const protocol::Status& status, const std::string& lack);

}  // namespace bellwether::cli
