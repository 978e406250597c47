// Knows which holders wait for another lock: those of this host by what their calls say, and the others by the
// heartbeats. It guesses nothing. docs/internals/rules.md 19.24 to 19.27.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocol/core/circles.hpp"
#include "protocol/election/election.hpp"

namespace bellwether::protocol {

class LockWaits {
public:
    using Elections = std::map<ElectionName, Election>;

    // What a call of this host must be told.
    struct Word {
        SessionId call{};
        std::string text;  // Of its circle; "" if it is in none any more.
        bool is_refusal{};
    };

    void note_call(Time now, SessionId session, const SessionJoin& wish);
    void hear(Time now, const Heartbeat& heartbeat);

    [[nodiscard]] Time next_look() const { return next_look_; }
    [[nodiscard]] std::vector<Word> look(Host& host, const Elections& elections);

    // For a heartbeat: the waits of this host and of its workers.
    [[nodiscard]] std::vector<LockWait> told(Time now) const;
    // Hundreds of workers may ask, so they hear only of the waits that are part of a circle.
    [[nodiscard]] std::vector<LockWait> told_to_workers(Time now) const;

    [[nodiscard]] const std::vector<LockCircle>& circles() const { return circles_; }  // That have lasted.
    // Names one holder of this host whose inner lock is paused; "" if there is none.
    [[nodiscard]] const std::string& paused_wait() const { return paused_wait_; }

private:
    struct Call {
        ElectionName wanted;
        LockCall said;
        std::uint32_t pid{};
        Time since{};
        std::string circle{};  // As it was told.
    };

    [[nodiscard]] std::vector<KnownWait> own_waits(const Host& host, const Elections& elections) const;
    [[nodiscard]] static std::string words_for_pause(const Call& call, const Host& host, const Elections& elections);
    [[nodiscard]] std::vector<Word> judge(Time now, const std::vector<KnownWait>& known);
    void plan_next_look(Time now, bool knows_waits);

    std::map<SessionId, Call> calls_;  // Only those inside other work.
    std::vector<KnownWait> told_;
    std::vector<KnownWait> in_circles_;
    std::vector<LockCircle> circles_;
    std::string paused_wait_;
    Time looked_at_ = long_ago;
    Time next_look_ = never;
};

}  // namespace bellwether::protocol
