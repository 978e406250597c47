// The status by its keys, as scripts read it. So tests notice a key that changes.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <utility>

#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

inline std::expected<Json, client::NoReply> ask_status(const std::filesystem::path& run_dir,
                                                       std::chrono::milliseconds timeout) {
    return read_status(run_dir, timeout).transform(&StatusReply::json);
}

// Null if the node does not know it.
inline const Json* election_of(const Json& status, const protocol::ElectionName& election) {
    for (const Json& one : list_of(status, "elections")) {
        if (text_of(one, "name") == election.view()) return &one;
    }
    return nullptr;
}

}  // namespace bellwether::cli
