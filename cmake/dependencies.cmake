# The libraries of the programs, each from the system's packages, never downloaded. client/cmake/library.cmake adds
# those of the client, and stops if any library is missing.

find_package(CLI11 QUIET)
bellwether_needs(CLI11_FOUND CLI11 libcli11-dev cli11-devel)
find_package(tomlplusplus QUIET)
bellwether_needs(tomlplusplus_FOUND toml++ libtomlplusplus-dev tomlplusplus-devel)
find_package(spdlog QUIET)
if(spdlog_FOUND AND TARGET fmt::fmt)  # A spdlog with its own copy of fmt clashes with the fmt that we include.
    set(has_spdlog ON)
endif()
bellwether_needs(has_spdlog "spdlog with an external fmt" "libspdlog-dev libfmt-dev" "spdlog-devel fmt-devel")
if(has_spdlog AND fmt_VERSION VERSION_LESS 11.1 AND CMAKE_CXX_COMPILER_ID STREQUAL Clang)  # The header says why.
    target_compile_options(spdlog::spdlog INTERFACE --include=${PROJECT_SOURCE_DIR}/node/log/old_fmt.hpp)
endif()
find_package(SQLite3 QUIET)
bellwether_needs(SQLite3_FOUND SQLite libsqlite3-dev sqlite-devel)
find_package(nlohmann_json QUIET)
bellwether_needs(nlohmann_json_FOUND nlohmann-json nlohmann-json3-dev json-devel)
find_package(PkgConfig QUIET)
bellwether_needs(PKG_CONFIG_FOUND pkg-config pkg-config pkgconf-pkg-config)
if(PKG_CONFIG_FOUND)
    pkg_check_modules(libmicrohttpd QUIET IMPORTED_TARGET libmicrohttpd)
endif()
bellwether_needs(libmicrohttpd_FOUND libmicrohttpd libmicrohttpd-dev libmicrohttpd-devel)
