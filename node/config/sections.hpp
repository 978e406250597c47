// Reads the tables of the configuration file. Their keys are in key_table.hpp.
#pragma once

#include "node/config/config_error.hpp"
#include "node/config/document.hpp"
#include "node/config/draft.hpp"

namespace bellwether::node {

[[nodiscard]] Draft read_sections(const Table& table, ConfigErrors& errors);

}  // namespace bellwether::node
