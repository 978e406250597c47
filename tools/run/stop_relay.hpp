// Decides which signals the guardian sends to stop the command: one for each stop. Many programs take a second SIGTERM
// as the order to end without cleaning up.
//
// A signal that reaches both `run` and the guardian was probably sent to all processes, so the command has it already.
// Of systemd that is certain. Any other sender may have chosen the two by their program file or their pids. Then the
// command gets the signal if it still runs after the grace, or halfway to a kill that comes sooner.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocol/base/time.hpp"

namespace bellwether::run {

class StopRelay {
public:
    struct Delivery {
        int signal{};
        bool is_for_group{};  // Otherwise for the command alone.
        friend bool operator==(const Delivery&, const Delivery&) = default;
    };

    // With a `stop_signal`, the command alone gets that in the place of SIGTERM to its group.
    StopRelay(std::optional<int> stop_signal, protocol::Duration grace) : stop_signal_{stop_signal}, grace_{grace} {}

    // The guardian itself has received this signal.
    void hear(protocol::Time now, int signal, bool is_from_systemd);
    // `run` has received it.
    void pass_on(protocol::Time now, int signal);
    // `run` stops the command, as for a hand-over, and kills it at that time.
    void stop(protocol::Time now, protocol::Time kill_at);
    // The command itself has ended, so it did have the signal that is in doubt.
    void end_doubt();
    [[nodiscard]] bool is_in_doubt() const;

    [[nodiscard]] protocol::Time next_deadline() const;
    [[nodiscard]] std::vector<Delivery> take_due(protocol::Time now);

private:
    enum class TerminatedBy : std::uint8_t { nothing, stop, signal };
    struct Track {
        protocol::Time due = protocol::never;
        protocol::Time heard_at = protocol::long_ago;
        bool is_from_systemd{};
        bool is_in_doubt{};
    };

    std::optional<int> stop_signal_;
    protocol::Duration grace_;
    protocol::Time doubt_until_ = protocol::never;
    TerminatedBy terminated_by_{};
    std::map<int, Track> signals_;
};

}  // namespace bellwether::run
