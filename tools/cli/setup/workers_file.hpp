// The text of workers.toml, which lies beside the file of its mesh and follows the voters of that file.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "node/config/config.hpp"

namespace bellwether::cli {

[[nodiscard]] std::filesystem::path workers_file_of(const node::Config& mesh);

// `mesh_text` is the text of the file of the mesh. Each voter must have its key and its port for workers.
[[nodiscard]] std::string new_workers_text(const node::Config& mesh, std::string_view mesh_text);

// Changes only the [[voter]] tables that differ from the mesh. Throws Failure if `text` has errors, or is not the file
// of the workers of this mesh.
[[nodiscard]] std::string updated_workers_text(const node::Config& mesh, const std::string& text);

// False if there is no file of the workers of this mesh beside it.
[[nodiscard]] bool is_workers_file_outdated(const node::Config& mesh);

// What to do after a change of the voters, their keys or their ports.
[[nodiscard]] std::string step_to_update_workers(const node::Config& mesh);

}  // namespace bellwether::cli
