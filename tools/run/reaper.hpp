// The children of `run`. It reaps all of them, also the orphans of a container whose first process it is. When a
// guardian is lost, the processes of its command become children of `run`: the strays. It kills them and never waits.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <set>

#include "protocol/base/time.hpp"

namespace bellwether::run {

class Reaper {
public:
    enum class Strays : std::uint8_t {
        none,
        killed,  // They have not ended yet, and run no more code of their own.
        out_of_reach,  // One belongs to another user, or may not have been found yet.
    };

    Reaper();  // Spares the children that this process has inherited. Throws std::system_error.
    ~Reaper();  // Waits for the guardians, which clean up when they are dismissed.
    Reaper(const Reaper&) = delete;
    Reaper& operator=(const Reaper&) = delete;

    void spare(pid_t child) { spared_.insert(child); }
    void add_guardian(pid_t guardian) { guardians_.insert(guardian); }
    [[nodiscard]] bool is_guardian(pid_t pid) const { return guardians_.contains(pid); }  // And not reaped yet.
    // Kills the guardian, and from now on all that it leaves behind.
    void abolish(pid_t guardian);

    // Call this after each wait, and at the deadline.
    void tend();
    [[nodiscard]] protocol::Time next_deadline() const { return search_at_; }
    // Of all guardians that were abolished: a stray does not show which one it comes from.
    [[nodiscard]] Strays strays() const { return strays_; }

private:
    void kill_strays();

    std::set<pid_t> spared_;
    std::set<pid_t> guardians_;
    Strays strays_{};
    protocol::Time search_at_ = protocol::never;
    protocol::Duration pause_{};
};

}  // namespace bellwether::run
