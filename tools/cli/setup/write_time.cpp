#include "tools/cli/setup/write_time.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "node/os/descriptor.hpp"

namespace bellwether::cli {

std::expected<std::chrono::microseconds, std::error_code> time_of_write(const std::filesystem::path& directory) {
    using Clock = std::chrono::steady_clock;
    const auto failure = [] { return std::unexpected{std::error_code{errno, std::generic_category()}}; };
    const node::Descriptor file{::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600)};
    if (!file) return failure();
    const std::array<char, 4096> page{};
    std::array<Clock::duration, 5> times{};
    for (Clock::duration& time : times) {
        const Clock::time_point begin = Clock::now();
        if (::write(file.get(), page.data(), page.size()) < 0 || ::fdatasync(file.get()) != 0) return failure();
        time = Clock::now() - begin;
    }
    std::ranges::sort(times);
    return std::chrono::duration_cast<std::chrono::microseconds>(times[times.size() / 2]);
}

}  // namespace bellwether::cli
