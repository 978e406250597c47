// Checks the first bytes of a connection in ZMTP, the protocol of ZeroMQ.
//
// A ROUTER identifies its peers by routing ids. libzmq 4.3.4 generates them from a zero byte and a counter, but lets a
// peer claim such an id, and aborts when the counter reaches it (router.cpp, identify_peer: "Assertion failed: ok").
// Ids that begin with a zero byte are reserved, so connections that claim one are refused.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace bellwether::node {

enum class Greeting : std::uint8_t {
    incomplete,  // More bytes are needed to decide.
    harmless,  // Harmless whatever follows. libzmq itself refuses what is not ZMTP.
    refused,  // It claims a reserved routing id, or could do so in a way that is not checked here.
};

// Each side sends this many bytes at once, and the rest only after it has read those of the other side.
inline constexpr std::size_t signature_bytes = 10;

// After this many bytes no greeting is incomplete.
inline constexpr std::size_t max_greeting_bytes = 64 + 9 + 1024;

// `begun` is what the client has sent so far, from the first byte on. This refuses ZMTP 1 and 2, which transmit the id
// elsewhere (libzmq uses 3 since its version 4.0), and a READY of more than 1 KiB. Encrypted greetings cannot be read,
// but their senders have a key of the mesh.
[[nodiscard]] Greeting judge_greeting(std::span<const std::byte> begun);

}  // namespace bellwether::node
