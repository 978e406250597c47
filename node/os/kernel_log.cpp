#include "node/os/kernel_log.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

bool was_killed_for_memory(pid_t process, std::string_view name) {
    const Descriptor log{::open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
    const std::string words = "Killed process " + std::to_string(process) + " (" + std::string{name};
    std::array<char, 8192> record{};
    for (;;) {
        const ssize_t size = ::read(log.get(), record.data(), record.size());
        if (size < 0 && errno == EPIPE) continue;  // Overwritten by newer ones.
        if (size <= 0) return false;
        if (std::string_view{record.data(), static_cast<std::size_t>(size)}.contains(words)) {
            return true;
        }
    }
}

}  // namespace bellwether::node
