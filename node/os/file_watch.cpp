#include "node/os/file_watch.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include <sys/stat.h>

#include "node/os/clock.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {

FileChanges::FileChanges(std::vector<std::filesystem::path> files) : files_{std::move(files)} {}

FileChanges::Stamp FileChanges::stamp_of(const std::filesystem::path& file) {
    struct stat status{};
    if (::stat(file.c_str(), &status) != 0) return {};
    return {.inode = status.st_ino,
            .size = status.st_size,
            .changed_s = status.st_ctim.tv_sec,
            .changed_ns = status.st_ctim.tv_nsec};
}

bool FileChanges::has_new_state() {
    auto stamps = files_ | std::views::transform(stamp_of) | std::ranges::to<std::vector>();
    const bool is_new = stamps == seen_ && stamps != reported_;
    if (is_new) reported_ = stamps;
    seen_ = std::move(stamps);
    return is_new;
}

FileWatch::FileWatch(std::vector<std::filesystem::path> files, std::function<void()> on_change)
    : changes_{std::move(files)}, on_change_{std::move(on_change)} {
    thread_.start([this] {
        (void)try_alone("watching the files", [this] { look(); });
        return SocketThread::Rest{.until = clock_now() + std::chrono::seconds{1}};
    });
}

void FileWatch::look() {
    if (changes_.has_new_state()) has_untold_change_ = true;
    if (has_untold_change_) on_change_();
    has_untold_change_ = false;
}

}  // namespace bellwether::node
