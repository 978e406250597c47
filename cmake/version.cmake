# Makes generated/build_version.hpp.
file(CONFIGURE OUTPUT generated/build_version.hpp CONTENT [[
// Written by CMake; the version is that of project() in CMakeLists.txt.
#pragma once

#include <string_view>

namespace bellwether {

inline constexpr std::string_view version = "@PROJECT_VERSION@";

}  // namespace bellwether
]] @ONLY)
