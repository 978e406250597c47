// The guardian is a small process with one thread. It starts the command, and makes sure that nothing of it is left
// after the deadline, even if `run` itself is stopped or killed. It is the parent of the command and adopts its
// orphans, so it finds every process that the command started, and waits for the last one.
//
// It stays in the session of its terminal, because the command must, but has a process group of its own and blocks
// every signal that can be blocked. It only obeys `run`, the clock and the tripwire.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"
#include "tools/run/cgroup.hpp"
#include "tools/run/notify_socket.hpp"
#include "tools/run/program.hpp"
#include "tools/run/reaper.hpp"
#include "tools/run/shared_time.hpp"

namespace bellwether::run {

// A message from `run` to the guardian.
struct Order {
    enum class Kind : std::uint8_t {
        prepare,  // Fork the command, which then waits for its token.
        go,  // Execute the command with this start.
        // Send the signal for a stop. Everything must have ended by this time, in ns, and extensions do not change it.
        stop,
        kill,  // Kill everything at once.
        pass_on,  // `run` has received this signal, which asks the command to end.
        tell,  // Send this signal to the command alone.
        resume,  // Let a command go on that the terminal has stopped.
    };
    Kind kind{};
    std::int64_t value{};
    Start start{};
};

// A message from the guardian to `run`.
struct Report {
    enum class Kind : std::uint8_t {
        ready,  // `value` is the pid of the command, which waits for its token.
        stopped,  // The command was stopped by the signal `value`.
        continued,
        alive,  // It has given its first sign of life.
        never_started,  // It has given no first sign of life within `value` ns.
        stuck,  // It has given no further one for `value` ns.
        never_fed,  // The same, and none of its signs was WATCHDOG=1.
        in_doubt,  // It may have the signal for its stop already, so that is held back.
        out_of_reach,  // Its process `value` cannot be killed, as it is another user's.
        unwired,  // The kernel cannot be made to kill all its process groups.
        hidden,  // /proc hides one of its processes, and so the process groups below that one.
        no_tripwire,  // The kernel cannot be made to kill any of them. `value` is errno.
        failed,  // The guardian cannot go on, for the reason in `error`. It kills everything, and exits.
        // After these three, nothing of the command is left, and `value` is its wait status.
        ended,  // It has ended. Other processes of it may have been killed.
        overdue,  // Something of it was killed, because the time for its stop was over.
        expired,  // It was killed, because its lease was over or `run` asked for it.
    };
    Kind kind{};
    std::int64_t value{};
    protocol::Time time{};  // When it happened. The reader may have been stopped since.
    bool had_left_others{};  // For `ended`: the command had left processes behind, which were killed.
    std::array<char, 200> error{};  // Ends with a NUL.
};

inline constexpr int most_descriptors = 2048;  // That `run` opens, with as many shards as there may be.

// The guardian as `run` sees it. No function waits for it.
class Guardian {
public:
    // Forks. The guardian needs no lock that another thread may hold. Throws std::system_error.
    Guardian(const Program& program, Reaper& reaper);
    ~Guardian();  // Makes the guardian end everything that is left, and then itself.
    Guardian(const Guardian&) = delete;
    Guardian& operator=(const Guardian&) = delete;

    [[nodiscard]] pid_t pid() const { return pid_; }
    // Names the cgroup of the command for people. Empty if there is none.
    [[nodiscard]] const std::string& means() const { return means_; }
    [[nodiscard]] int fd() const { return channel_.get(); }

    void order(Order::Kind kind, std::int64_t value = 0) { send({.kind = kind, .value = value}); }
    void go(Start start, protocol::Time deadline);
    // Everything must have ended by this time. The guardian reads it when the earlier one has come.
    void extend(protocol::Time deadline) { deadline_.set(deadline); }
    [[nodiscard]] std::optional<Report> next_report();
    [[nodiscard]] bool is_dead() const { return dead_; }

    // Kills a guardian that is dead or too slow, with all of its command. The reaper knows when nothing is left.
    void abolish(std::optional<pid_t> command);

private:
    void send(const Order& order);

    Reaper& reaper_;
    SharedTime deadline_;
    std::unique_ptr<Cgroup> cgroup_;
    std::unique_ptr<NotifySocket> notify_socket_;
    std::string means_;
    pid_t pid_{};
    node::Descriptor channel_;
    bool dead_{};
};

}  // namespace bellwether::run
