// Reads the tables of the configuration file. Their keys are in key_table.hpp.
#pragma once

#include "node/config/document.hpp"
#include "node/config/draft.hpp"
#include "node/config/mistake.hpp"

namespace bellwether::node {

[[nodiscard]] Draft read_sections(const Table& table, Mistakes& mistakes);

}  // namespace bellwether::node
