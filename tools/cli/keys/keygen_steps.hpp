// The steps of `bellwether keygen --mesh`, which change a configuration and the secret keys that belong to it. Each
// step may be repeated: it does nothing if it is done, and continues if it was interrupted.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"
#include "tools/cli/keys/keyed_mesh.hpp"
#include "tools/cli/keys/new_secrets.hpp"

namespace bellwether::cli {

struct NodeReport {
    std::string name;
    std::string what;  // A sentence whose subject, the name, is left out.
    bool is_changed = false;
};

struct KeygenReport {
    std::vector<NodeReport> nodes;
    bool is_changed = false;
    std::string next;  // What the user has to do next; only set if something was changed.
};

// Adds a key to `edit` if the node has none, and otherwise checks its secret key if that is on this host.
[[nodiscard]] NodeReport provide_key(const KeyedMesh& mesh, const node::NodeConfig& node, NewSecrets& secrets,
                                     ConfigEdit& edit);

// Creates a key pair for each node that has no public key, either for all of them or for none. Sets the mode to `mode`
// or, if that is not given and security is off, to "enforce". All of these functions throw Failure if they fail, and
// then have changed nothing.
[[nodiscard]] KeygenReport make_missing_keys(KeyedMesh& mesh, std::optional<node::SecurityMode> mode);

// A key rotation has three steps. After each step the configuration must be copied to all hosts and reloaded there.
// Step 1 lists a second public key for each node, so that all nodes accept it. Its secret key waits in
// NAME.secret.next.
[[nodiscard]] KeygenReport add_new_keys(KeyedMesh& mesh, const std::vector<std::string>& names);
// Step 2, on the node's host, replaces the old secret key with the new one.
[[nodiscard]] KeygenReport use_new_keys(const KeyedMesh& mesh, const std::vector<std::string>& names);
// Step 3 removes all public keys but the newest.
[[nodiscard]] KeygenReport drop_old_keys(KeyedMesh& mesh, const std::vector<std::string>& names);

}  // namespace bellwether::cli
