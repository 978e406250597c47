// A voter on another host, whose HTTP port gives the replies that its control.sock would give. It only reads.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "protocol/local/local_codec.hpp"
#include "tools/cli/source/http_get.hpp"

namespace bellwether::cli {

// A daemon repeats an answer on its port for so long.
inline constexpr int remote_answers_last_ms = 1000;

struct RemoteVoter {
    HttpPort port;
    protocol::Frame status;  // By which it was chosen.
    std::string introduction;  // A sentence with its name, and the reasons why others were passed over.

    // For `status`, `runs`, `workers` and `history`. Throws HttpError.
    [[nodiscard]] protocol::Frame ask(const protocol::ControlRequest& request, std::chrono::milliseconds timeout) const;
};

// Gives each address `timeout` in turn, until a voter answers that hears a majority. If there is none, takes the daemon
// that knows most. Throws Failure if no daemon answers, and NoAccess if one refuses the host name, too.
[[nodiscard]] RemoteVoter choose_voter(const std::vector<node::Endpoint>& urls, std::chrono::milliseconds timeout);

}  // namespace bellwether::cli
