// Creates the directory of the durable state so that it survives a power failure.
#pragma once

#include <filesystem>

namespace bellwether::node {

// Creates the directory and missing parents with access for the owner only. Throws std::runtime_error with a sentence.
void make_state_directory(const std::filesystem::path& directory);

}  // namespace bellwether::node
