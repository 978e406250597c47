// What is wrong while `run` or a call waits, by the word of the daemon, and when to say that. All shards of a set share
// it, so that the set says each cause once.
#pragma once

#include <optional>
#include <string>

#include "client/session.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::client {

class WaitCause {
public:
    // Hosts that start together lack a majority for a moment, so the first cause is said only after this time.
    static constexpr protocol::Duration silent_wait = std::chrono::minutes{1};

    explicit WaitCause(protocol::Time now) : silent_until_{now + silent_wait} {}

    // A pause is said at once, unless the caller is quiet.
    void hear(const Waiting& waiting, bool is_quiet);
    void begin_again(protocol::Time now) { silent_until_ = now + silent_wait; }
    void note_join(protocol::Time now);
    void end() { cause_ = line_ = said_ = ""; }  // The work may start, or the daemon is gone.

    [[nodiscard]] const std::string& text() const { return cause_; }  // "" if the daemon has named none.
    [[nodiscard]] bool was_said() const { return !said_.empty(); }
    void note_said() { said_ = line_; }  // In other words.

    [[nodiscard]] protocol::Time next_deadline() const;
    [[nodiscard]] std::optional<std::string> take_line(protocol::Time now);  // Nothing before that deadline.

private:
    protocol::Time silent_until_;
    std::string cause_;
    std::string line_;  // The cause, or that the one that was said has ended.
    std::string said_;
    bool is_urgent_{};
};

}  // namespace bellwether::client
