// What is wrong while `run` waits, by the word of the daemon, and when to say that. All shards of a set share it, so
// that the set says each cause once.
#pragma once

#include <string>

#include "client/session.hpp"
#include "protocol/base/time.hpp"
#include "tools/run/voice.hpp"

namespace bellwether::run {

class WaitCause {
public:
    // Hosts that start together lack a majority for a moment, so the first cause is said only after this time.
    static constexpr protocol::Duration silent_wait = std::chrono::minutes{1};

    explicit WaitCause(protocol::Time now) : silent_until_{now + silent_wait} {}

    // A pause is said at once, unless `run` prints only failures.
    void hear(const client::Waiting& waiting, bool is_quiet);
    void note_join(protocol::Time now);
    void end() { cause_ = line_ = said_ = ""; }  // The command may start, or the daemon is gone.

    [[nodiscard]] const std::string& text() const { return cause_; }  // "" if the daemon has named none.
    [[nodiscard]] bool was_said() const { return !said_.empty(); }
    void note_said() { said_ = line_; }  // In other words.

    [[nodiscard]] protocol::Time next_deadline() const;
    void say_if_due(protocol::Time now, Voice& voice);

private:
    protocol::Time silent_until_;
    std::string cause_;
    std::string line_;  // The cause, or that the one that was said has ended.
    std::string said_;
    bool is_urgent_{};
};

}  // namespace bellwether::run
