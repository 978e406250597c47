#include "protocol/status/lock_circle.hpp"

#include <cstddef>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

std::string process_text(std::uint32_t pid) { return pid == 0 ? "a process" : "the process " + std::to_string(pid); }

std::string text(const LockCircle& circle) {
    constexpr std::size_t most_by_name = 8;
    const std::size_t size = circle.holders.size();
    std::string words;
    for (std::size_t place = 0; place < size; ++place) {
        if (place == most_by_name) return words + "; and so on, through " + amount(size, "holder") + " in all";
        const LockHolder& holder = circle.holders[place];
        const std::string wanted =
            size == 1 ? "that same lock" : '"' + circle.holders[(place + 1) % size].lock.str() + '"';
        words += (place == 0 ? "" : "; ") + process_text(holder.pid) + " on " + holder.host + " holds \"" +
                 holder.lock.str() + "\" and waits for " + wanted;
    }
    return words;
}

}  // namespace bellwether::protocol
