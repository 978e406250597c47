// `bellwether keygen --mesh CONFIG --workers`: lets a mesh serve workers, and writes the two files that they share. It
// may be repeated: it keeps all keys and ports, adds those that are missing, and brings workers.toml up to date.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/cli/keys/keyed_mesh.hpp"
#include "tools/cli/keys/keygen_steps.hpp"

namespace bellwether::cli {

struct WorkersReport {
    KeygenReport keys;  // The nodes, and then the workers. It counts a change of either file.
    std::filesystem::path file;  // Of the workers.
    std::string what;  // What became of that file.
    std::vector<std::string> next;  // Empty if nothing was changed.
};

// Turns security on if it is off. A mesh that is on its way to the mode "enforce" gets there only if `may_enforce`.
// Throws Failure if it fails, and then has changed nothing.
[[nodiscard]] WorkersReport prepare_workers(KeyedMesh& mesh, bool may_enforce);

}  // namespace bellwether::cli
