// Reads the file that all workers share. It has a [[voter]] table for each voter instead of the [[node]] tables, and
// only the settings of the worker's own host. The voters supply all others.
#pragma once

#include "node/config/config_error.hpp"
#include "node/config/document.hpp"
#include "node/config/draft.hpp"

namespace bellwether::node {

[[nodiscard]] bool is_workers_file(const Table& table);

// As read_sections().
[[nodiscard]] Draft read_workers_file(const Table& table, ConfigErrors& errors);

}  // namespace bellwether::node
