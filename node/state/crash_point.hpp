// Places around a durable write at which a test build can kill itself, to test that the next start recovers, and its
// way to start at once. Other builds contain no code for this.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

namespace bellwether::node {

enum class CrashPoint : std::uint8_t {
    before_write,  // Nothing has been written to the file.
    before_commit,  // Everything has been written, but not committed.
    after_commit,  // It is committed, but not yet reported.
    after_set_aside,  // A damaged file was renamed, and the new one does not exist yet.
};

#ifdef BELLWETHER_CRASH_POINTS
// Kills the process with SIGKILL if BELLWETHER_CRASH_AT is "NAME" or, for the n-th time that this place is reached,
// "NAME:n".
void crash_point(CrashPoint point);
// How long the quarantine lasts if BELLWETHER_QUARANTINE_MS is set, for the first life of this process alone. A test
// sets it when it knows that no promise of an earlier life still runs.
[[nodiscard]] std::optional<std::chrono::milliseconds> quarantine_of_test();
#else
inline void crash_point(CrashPoint /*point*/) {}
[[nodiscard]] inline std::optional<std::chrono::milliseconds> quarantine_of_test() { return std::nullopt; }
#endif

}  // namespace bellwether::node
