// The metadata of a node, from the table in the file to the bytes that subscribers receive.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "node/config/config_error.hpp"
#include "node/config/document.hpp"

namespace bellwether::node {

inline constexpr std::size_t max_metadata_depth = 8;  // Levels of nested tables and arrays.

// Encodes strings, integers, booleans, tables and arrays as a msgpack map of at most protocol::max_metadata bytes.
// Floats and dates are errors, because the messages of the mesh have no type for them. Keys are sorted, so equal
// tables give equal bytes. The result is empty if the table is empty or has an error.
[[nodiscard]] std::vector<std::uint8_t> encode_metadata(const Table& table, Place place, ConfigErrors& errors);

}  // namespace bellwether::node
