// Sends one request to a daemon over control.sock, and returns its reply.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <variant>

#include "protocol/local/local_codec.hpp"
#include "protocol/messages/local_messages.hpp"

namespace bellwether::client {

struct NoReply {
    enum class Why : std::uint8_t {
        no_daemon,  // No daemon was reached.
        forbidden,  // This user may not access the daemon.
        lost,  // The daemon ended before it answered. It may have carried out the request or not.
        late,  // The daemon did not answer in time. It may have carried out the request or not.
    };
    Why why{};
    std::string text;  // A sentence for people.

    [[nodiscard]] bool was_asked() const { return why == Why::lost || why == Why::late; }
};

// Returns the reply without decoding it, or why there is none. Blocks for up to `timeout`; any thread may call it. The
// reply repeats `request.id`, which may be any number.
[[nodiscard]] std::variant<protocol::Frame, NoReply> ask(const std::filesystem::path& run_dir,
                                                         const protocol::ControlRequest& request,
                                                         std::chrono::milliseconds timeout);

// Returns nothing if a process listens on control.sock in this directory, otherwise the reason why none can be reached.
// A stopped process still listens.
[[nodiscard]] std::optional<NoReply> why_not_reachable(const std::filesystem::path& run_dir);

}  // namespace bellwether::client
