// Notices that files were written, replaced or removed. It polls, because that also sees the links that Kubernetes
// swaps, and changes on a network file system.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <vector>

#include "node/os/socket_thread.hpp"

namespace bellwether::node {

class FileChanges {
public:
    explicit FileChanges(std::vector<std::filesystem::path> files);

    // True once for each state of the files that two calls in a row see, so not while they are being written. The
    // first state counts, too: the files may have changed since the caller read them.
    [[nodiscard]] bool has_new_state();

private:
    struct Stamp {  // All 0 if the file cannot be found.
        std::uint64_t inode{};
        std::int64_t size{};
        std::int64_t changed_s{};
        std::int64_t changed_ns{};
        friend bool operator==(const Stamp&, const Stamp&) = default;
    };
    [[nodiscard]] static Stamp stamp_of(const std::filesystem::path& file);

    std::vector<std::filesystem::path> files_;
    std::vector<Stamp> seen_;
    std::vector<Stamp> reported_;
};

// Looks once a second and calls `on_change`, on a thread of its own, because a disk may be slow. If that call throws,
// the next look repeats it.
class FileWatch {
public:
    FileWatch(std::vector<std::filesystem::path> files, std::function<void()> on_change);

private:
    void look();

    FileChanges changes_;
    std::function<void()> on_change_;
    bool has_untold_change_ = false;
    SocketThread thread_{"file watch"};
};

}  // namespace bellwether::node
