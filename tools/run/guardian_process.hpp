// The code that runs in the guardian process.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string_view>

#include "node/os/descriptor.hpp"
#include "protocol/base/time.hpp"
#include "tools/run/cgroup.hpp"
#include "tools/run/group_wires.hpp"
#include "tools/run/guardian.hpp"
#include "tools/run/program.hpp"
#include "tools/run/scheduling.hpp"
#include "tools/run/silence.hpp"
#include "tools/run/stop_relay.hpp"
#include "tools/run/tripwire.hpp"

namespace bellwether::run {

class GuardianProcess {
public:
    // `channel` connects to `run`. When it is closed, the guardian ends everything.
    GuardianProcess(node::Descriptor channel, const SharedTime& deadline, Program program,
                    std::unique_ptr<Cgroup> cgroup, std::unique_ptr<NotifySocket> notify_socket);

    [[noreturn]] void run();

private:
    // All that lasts for one run of the command.
    struct Life {
        StopRelay relay;
        Tripwire tripwire{};
        GroupWires group_wires{};
        bool has_unwired_groups = false;
        bool has_hidden_process = false;
        std::set<pid_t> terminated_groups{};  // They have had the SIGTERM of a stop.
        Silence silence{};
        bool has_token = false;
        protocol::Time grace_until = protocol::long_ago;  // Of the last stop that was asked for.
        protocol::Time stop_by = protocol::never;
        protocol::Time ended_at = protocol::never;  // The command itself. Its other processes may go on.
    };

    void take_own_name() const;
    void shut_out_signals();
    void make_room_for_wires();
    void wait() const;
    void take_signals();
    void obey_orders();
    void obey(const Order& order);
    void prepare();
    void go(Start start);
    void note_stop(int signal);
    void send_due_signals();
    void listen_to_the_command();
    void look_at_children();
    void wire_new_groups();
    void let_the_others_finish(int fatal_signal);
    void terminate_orphaned_groups();
    [[nodiscard]] protocol::Time deadline() const;
    [[nodiscard]] protocol::Time finish_by() const;
    void keep_the_deadline();
    void kill_everything();
    void kill_everything_however_long_it_takes();
    void end_the_command(Report::Kind how);
    void report(Report::Kind kind, std::int64_t value, std::string_view error = {});

    node::Descriptor channel_;
    const SharedTime& deadline_;
    Program program_;
    std::unique_ptr<Cgroup> cgroup_;
    std::unique_ptr<NotifySocket> notify_socket_;  // Null if the command reports nothing.
    InheritedScheduling scheduling_{};
    node::Descriptor signals_;  // Readable when a child has changed its state, or a signal for a stop has come.
    node::Descriptor timer_;
    std::optional<WaitingProgram> command_;
    Life life_;
    int status_{};  // The wait status of the command, once it has ended.
    bool had_left_others_{};
    bool abandoned_{};
};

}  // namespace bellwether::run
