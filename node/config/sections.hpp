// Reads the tables of the configuration file. Their keys are in key_table.hpp.
#pragma once

#include "node/config/config_error.hpp"
#include "node/config/document.hpp"
#include "node/config/draft.hpp"
#include "node/config/key_table.hpp"

namespace bellwether::node {

[[nodiscard]] Draft read_sections(const Table& table, ConfigErrors& errors);

// Reads one of the tables that a file has once. The value of `entry` must be a table.
void read_mesh_table(const Entry& entry, const MeshTable& table, Draft& draft, ConfigErrors& errors);

}  // namespace bellwether::node
