// The code that runs in the guardian process.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "node/os/descriptor.hpp"
#include "protocol/time.hpp"
#include "tools/run/cgroup.hpp"
#include "tools/run/guardian.hpp"
#include "tools/run/program.hpp"
#include "tools/run/scheduling.hpp"

namespace bellwether::run {

class GuardianProcess {
public:
    // `channel` connects to `run`. When it is closed, the guardian ends everything.
    GuardianProcess(node::Descriptor channel, const Program& program, std::unique_ptr<Cgroup> cgroup);

    [[noreturn]] void run();

private:
    enum class TerminatedBy : std::uint8_t { nothing, handover, signal };

    void shut_out_signals();
    void wait() const;
    void obey_orders();
    void obey(const Order& order);
    void prepare();
    void look_at_children();
    void let_the_others_finish(bool was_killed);
    void keep_the_deadline();
    void pass_on_signal();
    void terminate_for_handover();
    void kill_everything();
    void end_the_command(Report::Kind how);
    void report(Report::Kind kind, std::int64_t value) const;
    void set_timer();

    node::Descriptor channel_;
    const Program& program_;
    std::unique_ptr<Cgroup> cgroup_;
    InheritedScheduling scheduling_{};
    node::Descriptor children_;  // Readable when a child has changed its state.
    node::Descriptor timer_;
    std::optional<WaitingProgram> command_;
    int status_{};  // The wait status of the command, once it has ended.
    bool had_left_others_{};
    TerminatedBy terminated_by_{};  // Why the command has had its SIGTERM.
    int signal_to_pass_on_{};
    protocol::Time pass_on_at_{protocol::never};
    protocol::Time deadline_{protocol::never};
    protocol::Time stop_by_{protocol::never};
    protocol::Time finish_by_{protocol::never};  // Set once the command has ended, for its other processes.
    bool abandoned_{};
};

}  // namespace bellwether::run
