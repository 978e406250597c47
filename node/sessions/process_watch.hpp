// Watches processes by pidfd. A pid can be reused, but a pidfd stands for one process and reports its end.
#pragma once

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "node/os/descriptor.hpp"

namespace bellwether::node {

// Used from one thread. One descriptor reports the end of all watched processes.
class ProcessWatch {
public:
    ProcessWatch();  // Throws std::system_error.

    // Identifies a watched process; never reused.
    using Key = std::uint64_t;

    // Begins to watch a process. Returns nothing and sets `errno` if it does not exist (ESRCH) or if the limit is
    // reached (EMFILE).
    [[nodiscard]] std::optional<Key> watch(std::uint32_t pid);
    void forget(Key key) { watched_.erase(key); }

    // Whether the process was alive at the last take_dead().
    [[nodiscard]] bool is_watched(Key key) const { return watched_.contains(key); }
    // Whether the process has ended, even if take_dead() has not reported it yet.
    [[nodiscard]] bool is_dead(Key key) const;

    // Whether kill() would be allowed.
    [[nodiscard]] bool may_kill(Key key) const;
    // Sends SIGKILL. Does nothing if the process is not watched any more.
    void kill(Key key) const;

    // Readable while take_dead() has something to report.
    [[nodiscard]] int fd() const { return epoll_.get(); }
    // Returns processes that have ended, up to a limit per call. Each is reported once and no longer watched.
    [[nodiscard]] std::vector<Key> take_dead();

    [[nodiscard]] std::size_t size() const { return watched_.size(); }

private:
    Descriptor epoll_;
    std::unordered_map<Key, Descriptor> watched_;
    Key last_key_ = 0;
    std::size_t most_;
};

// Whether this error of watch() means that the kernel is older than Linux 5.3, or that a sandbox forbids pidfd_open.
[[nodiscard]] inline bool is_without_pidfd(int error) { return error == EPERM || error == ENOSYS; }

}  // namespace bellwether::node
