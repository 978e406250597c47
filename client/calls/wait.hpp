// One wait of a call for its token: what keeps it waiting, what it logs of that, and when it gives up. It reads no
// clock.
#pragma once

#include <optional>
#include <string>

#include "client/bellwether.hpp"
#include "client/session.hpp"
#include "client/wait_cause.hpp"

namespace bellwether::calls {

class Wait {
public:
    // The campaign must outlive the wait.
    Wait(protocol::Time now, const protocol::session::Campaign& campaign, std::optional<protocol::Duration> timeout)
        : campaign_{&campaign}, since_{now}, timeout_{timeout}, to_log_{now} {}

    // After a term of a service. The daemon does not repeat a cause that it has named meanwhile.
    void begin_again(protocol::Time now);
    // Returns whether the call must look at its wait again.
    bool hear(protocol::Time now, const client::SessionEvent& event);
    // The daemon has not answered the last words of the call, so what it said before is out of date.
    void note_silence();

    [[nodiscard]] protocol::Time gives_up_at() const;
    [[nodiscard]] Error timeout_error(protocol::Time now) const;
    // How long the call rests before it takes a new seat, if its last one has met this.
    [[nodiscard]] protocol::Duration pause_after(protocol::Time now, const std::optional<client::Waiting>& met) const;

    [[nodiscard]] protocol::Time next_line_at() const;
    [[nodiscard]] std::optional<std::string> take_line(protocol::Time now);

private:
    void hear_cause(protocol::Time now, const client::Waiting& waiting);
    void hear_hindrance(const client::Waiting& waiting);
    [[nodiscard]] bool has_new_hindrance() const { return !hindrance_.empty() && hindrance_ != logged_hindrance_; }

    const protocol::session::Campaign* campaign_;
    protocol::Time since_;
    std::optional<protocol::Duration> timeout_;

    std::string word_;  // For Error::reason.
    std::string text_;
    protocol::Time word_ends_at_ = protocol::never;
    bool has_obstacle_{};  // The daemon names one at present.
    protocol::Time first_obstacle_at_ = protocol::never;

    client::WaitCause to_log_;
    std::string hindrance_;  // Why the call has no session. It is logged at once.
    std::string logged_hindrance_;
};

}  // namespace bellwether::calls
