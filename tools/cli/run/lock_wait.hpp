// Why a call of `run --lock` waits. Its session is told only of a pause, so the reason comes from the status.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "protocol/base/types.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::cli {

// The reason if a call on this host would wait until the configuration changes.
[[nodiscard]] std::optional<std::string> why_host_grants_no_lock(const protocol::Status& status,
                                                                 const protocol::ElectionName& lock);

// Asks the daemon, and blocks for a second if that does not answer. So call it only while no command runs.
[[nodiscard]] std::string why_lock_waits(const std::filesystem::path& run_dir, const protocol::ElectionName& lock);

}  // namespace bellwether::cli
