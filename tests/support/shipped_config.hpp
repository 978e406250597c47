// The files of configs/, for a command line that is one text. The path of the checkout may have spaces or quotes.
#pragma once

#include <filesystem>
#include <string>

#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::tests {

// Returns the path of the copy.
[[nodiscard]] inline std::string copy_of_config(const std::string& name, const TemporaryDirectory& directory) {
    std::filesystem::copy_file(source_dir() / "configs" / name, directory.path() / name);
    return directory.path() / name;
}

}  // namespace bellwether::tests
