// Up to 0.3.0 a daemon said some things only in its sentences. This is the one place that reads those. The command line
// of those versions reads them, too, so the words stay as they are.
#pragma once

#include "protocol/status/status.hpp"

namespace bellwether::protocol {

// Hindrances of a peer whose daemon runs: its file lacks the key of this node; this file lacks its key; it hangs.
inline constexpr const char* refuses_own_key = "refuses the key of this node";
inline constexpr const char* has_wrong_key =
    "wrong key: its secret key does not belong to its public_key in the configuration";
inline constexpr const char* does_not_answer = "takes connections and does not answer: its daemon hangs or was stopped";
// Something takes the connection, and the handshake fails for no known reason, as when a daemon is killed meanwhile.
inline constexpr const char* handshake_fails = "did not complete the handshake";
inline constexpr const char* speaks_no_protocol = "does not speak the protocol of a node";  // The same, up to 0.8.0.

// Adds what such a daemon does not send. The status of a later one stays as it is.
void complete_older_status(Status& status);

}  // namespace bellwether::protocol
