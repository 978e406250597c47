// The guardian is a small process with one thread. It starts the command, and makes sure that nothing of it is left
// after the deadline, even if `run` itself is stopped or killed. It is the parent of the command and adopts its
// orphans, so it finds every process that the command started, and waits for the last one.
//
// It stays in the session of its terminal, because the command must, but has a process group of its own and blocks
// every signal that can be blocked. It only obeys `run`, over a socket, and the clock.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "node/os/descriptor.hpp"
#include "protocol/time.hpp"
#include "protocol/types.hpp"
#include "tools/run/cgroup.hpp"
#include "tools/run/program.hpp"

namespace bellwether::run {

// A message from `run` to the guardian.
struct Order {
    enum class Kind : std::uint8_t {
        prepare,  // Fork the command, which then waits for its token.
        go,  // Execute the command with this start; the value is as for `deadline`.
        deadline,  // Everything must have ended by this time, in ns. Each extension of the lease moves it.
        // Send SIGTERM to the process group. Everything must have ended by this time, and extensions do not change it.
        stop,
        kill,  // Kill everything at once.
        signal_all,  // Send this signal to the process group, unless its sender has already sent it to all processes.
        signal_one,  // Send this signal only to the command.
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
        // The command has ended with the wait status `value`, and nothing of it is left. Other processes of it may have
        // been killed.
        ended,
        expired,  // The command was killed, because its time was over or `run` asked for it. Nothing of it is left.
    };
    Kind kind{};
    std::int64_t value{};
    protocol::Time time{};  // When it happened. The reader may have been stopped since.
    bool had_left_others{};  // For `ended`: the command had left processes behind, which were killed.
};

inline constexpr int most_descriptors = 2048;  // That `run` opens, with as many shards as there may be.

// The guardian as `run` sees it.
class Guardian {
public:
    // Forks. The guardian needs no lock that another thread may hold. Throws std::system_error.
    explicit Guardian(const Program& program);
    ~Guardian();  // Makes the guardian end everything that is left, and then itself.
    Guardian(const Guardian&) = delete;
    Guardian& operator=(const Guardian&) = delete;

    [[nodiscard]] pid_t pid() const { return pid_; }
    // Says for people how the processes of the command are kept together.
    [[nodiscard]] const std::string& means() const { return means_; }
    [[nodiscard]] int fd() const { return channel_.get(); }

    void order(Order::Kind kind, std::int64_t value = 0) { send({.kind = kind, .value = value}); }
    void go(Start start, protocol::Time deadline);
    [[nodiscard]] std::optional<Report> next_report();
    [[nodiscard]] bool is_dead() const { return dead_; }

    // Does the work of a guardian that is dead or too slow: kills the guardian, the process group and all orphans.
    // Returns when nothing is left of them. Other guardians go on.
    void replace(std::optional<pid_t> command);

    // Reaps the children of this process that have ended and are no guardians.
    static void reap_orphans();

private:
    void send(const Order& order);

    pid_t pid_{};
    node::Descriptor channel_;
    std::unique_ptr<Cgroup> cgroup_;
    std::string means_;
    bool dead_{};
};

}  // namespace bellwether::run
