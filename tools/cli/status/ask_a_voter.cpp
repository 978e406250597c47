#include "tools/cli/status/ask_a_voter.hpp"

#include <algorithm>

namespace bellwether::cli {

std::string ask_a_voter(const protocol::Status& status, const std::string& lack) {
    const auto voter = std::ranges::max_element(status.peers, {}, &protocol::PeerStatus::link_up);
    return status.name + " is a worker, and " + lack + ": run this command on a voter" +
           (voter == status.peers.end() ? "" : ", such as " + voter->name) + ", or ask one with --url http://HOST:PORT";
}

}  // namespace bellwether::cli
