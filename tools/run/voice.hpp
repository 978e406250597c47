// The messages of `run` while it has deadlines to pass on. It shares stderr with its commands, so the pipe may be full
// at any time. A message then waits here, and the loop goes on.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "protocol/base/time.hpp"

namespace bellwether::run {

class Voice {
public:
    Voice() = default;
    ~Voice();  // Writes the rest, unless the reader takes nothing for a second.
    Voice(const Voice&) = delete;
    Voice& operator=(const Voice&) = delete;

    void say(const std::string& text);
    // For a message that would be the same in each attempt.
    void say_once(const std::string& text) { say_at_most_every(protocol::never - protocol::Time{}, text); }
    // For one that many runners have at about the same time.
    void say_at_most_every(protocol::Duration span, const std::string& text);

    // Call flush() when this descriptor is writable; -1 while no message waits.
    [[nodiscard]] int fd() const;
    void flush();

private:
    std::string unwritten_;
    std::size_t dropped_ = 0;
    std::map<std::string, protocol::Time> said_at_;
};

}  // namespace bellwether::run
