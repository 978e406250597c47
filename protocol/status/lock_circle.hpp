// Holders of locks that wait for each other, as people read of them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/base/types.hpp"

namespace bellwether::protocol {

struct LockHolder {
    ElectionName lock{};
    std::string host{};
    std::uint32_t pid{};  // 0: not known.
};

struct LockCircle {
    std::vector<LockHolder> holders{};  // Each waits for the lock of the next, and the last for that of the first.
};

// "the process 70", "a process"
[[nodiscard]] std::string process_text(std::uint32_t pid);
// `the process 70 on a holds "stock" and waits for "ledger"; the process 81 on b holds ...`
[[nodiscard]] std::string text(const LockCircle& circle);

inline constexpr const char* rule_against_deadlocks = "take each lock only once, and all locks in one order";

}  // namespace bellwether::protocol
