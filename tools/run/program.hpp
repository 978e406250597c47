// Finds the command before this host leads, and forks it before it may run.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <sys/resource.h>
#include <sys/types.h>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"
#include "tools/run/signals.hpp"
#include "tools/run/silence.hpp"
#include "tools/run/tripwire.hpp"

namespace bellwether::run {

inline constexpr int exit_stuck = 121;
inline constexpr int exit_own_failure = 125;
inline constexpr int exit_cannot_execute = 126;
inline constexpr int exit_not_found = 127;

// Returns 0 if the command can be executed, otherwise the exit status that a shell would use.
[[nodiscard]] int look_for(const std::string& command);

// The exit status that a shell reports for a wait status.
[[nodiscard]] int as_a_shell_says(int wait_status);

// The command, and how its guardian treats it.
struct Program {
    std::vector<std::string> words;  // The command and its arguments.
    std::vector<std::pair<std::string, std::string>> environment;  // Added to the environment of this process.
    std::vector<std::string> pid_variables{};  // These are added, too, with the pid of the command.
    std::optional<rlimit> descriptors{};  // Its limit, if `run` has raised its own.
    InheritedSignals signals{};
    // How long its other processes, such as the logger of a script, may go on after the command has ended. The next
    // leader waits for them.
    protocol::Duration time_to_finish{std::chrono::seconds{1}};
    protocol::Duration grace{};  // What all its processes get after a stop that was asked for.
    std::optional<int> stop_signal{};  // For the command alone. Nothing: SIGTERM for its process group.
    bool reports{};  // It gets a NOTIFY_SOCKET.
    Silence::Limits silence{};
    Tripwire::Address tripwire{};
    int commands = 1;  // That this `run` may have at once.
    std::span<char> title{};  // The memory of the arguments of `run`, which `ps` shows.
};

// What the command is told only at its start.
struct Start {
    std::uint64_t token{};
    std::int64_t slot{};  // That it repeats; 0: none.
};

// A child process, in a process group of its own, that waits for its token and then executes the program. It ends with
// its parent, or if it gets no token.
class WaitingProgram {
public:
    // The child first calls `in_child`, while the parent waits. Throws std::system_error.
    WaitingProgram(const Program& program, const std::function<void()>& in_child);
    ~WaitingProgram();  // Waits for the end of the child, but does not reap it.
    WaitingProgram(const WaitingProgram&) = delete;
    WaitingProgram& operator=(const WaitingProgram&) = delete;

    [[nodiscard]] pid_t pid() const { return pid_; }
    void go(Start start);

private:
    node::Descriptor starter_;
    pid_t pid_{};
};

}  // namespace bellwether::run
