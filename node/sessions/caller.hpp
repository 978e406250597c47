// A connection of a local process, at either interface through which it can lead.
#pragma once

#include <compare>
#include <cstdint>

namespace bellwether::node {

enum class Interface : std::uint8_t { control, http };

struct Caller {
    Interface via{};
    std::uint64_t connection{};  // Each interface numbers its own.
    friend auto operator<=>(const Caller&, const Caller&) = default;
};

}  // namespace bellwether::node
