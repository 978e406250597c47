// A note in the state directory that tells the next life of the daemon how this one ended. Other nodes only see that a
// host is gone; when its daemon runs again, it can say why.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <sys/types.h>

#include "node/os/descriptor.hpp"
#include "protocol/history/change.hpp"

namespace bellwether::node {

struct EndOfLife {
    protocol::Cause cause{};  // unknown if it is not known, or there was no earlier life.
    std::string text{};
    friend bool operator==(const EndOfLife&, const EndOfLife&) = default;
};

// What the host knows of itself.
struct Boot {
    std::string id;
    std::uint64_t began_ms{};  // Time of day.
    std::function<bool(pid_t)> killed_for_memory;
};

// How a life ended that left this note.
[[nodiscard]] EndOfLife end_of_life(const std::string& note, const Boot& boot);

// Problems with the note are no problems of the node: without it, the end is unknown. The note keeps its size, so that
// it can still be written when the disk is full.
class LifeNote {
public:
    // Reads the note of the last life, and begins one for this life.
    explicit LifeNote(const std::filesystem::path& state_directory);

    [[nodiscard]] const EndOfLife& last() const { return last_; }
    // The time of day when the last life was last seen to run; nothing if there was none.
    [[nodiscard]] std::optional<std::uint64_t> last_seen_ms() const { return last_seen_ms_; }

    // This life still runs. Call this now and then.
    void keep_fresh() const;

    // Waits until the disk has the note. Otherwise the next life may find an older one after a power failure.
    void sync() const;

    // This life ends by itself.
    void end(const EndOfLife& end) const;

private:
    void write(std::string_view words) const;

    Descriptor file_;
    EndOfLife last_;
    std::optional<std::uint64_t> last_seen_ms_;
};

}  // namespace bellwether::node
