// Waits for the answer to an order that moves work. The daemon gives it when that work has stopped.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>

#include "client/control.hpp"

namespace bellwether::cli {

// As Source::ask(), and says on stderr which work it waits for. With `adds_handover`, the time that this work may take
// to stop is added to the timeout.
[[nodiscard]] std::expected<protocol::Frame, client::NoReply> ask_for_handover(const std::filesystem::path& run_dir,
                                                                               const protocol::ControlRequest& request,
                                                                               std::chrono::milliseconds timeout,
                                                                               bool adds_handover);

}  // namespace bellwether::cli
