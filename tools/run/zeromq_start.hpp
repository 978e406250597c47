// ZeroMQ starts its threads with the first socket of a context, and aborts the process if it cannot. The status of an
// abort would look like a crash of the command. A trial beforehand would not do, as other processes share the limit.
#pragma once

#include <unistd.h>

#include <csignal>
#include <string_view>

#include "tools/run/program.hpp"

namespace bellwether::run {

// While this exists, an abort ends `run` with the status for a failure of its own. No command may run meanwhile.
class ZeroMqStart {
public:
    ZeroMqStart() : before_{std::signal(SIGABRT, give_up)} {}
    ~ZeroMqStart() { std::signal(SIGABRT, before_); }
    ZeroMqStart(const ZeroMqStart&) = delete;
    ZeroMqStart& operator=(const ZeroMqStart&) = delete;

private:
    static void give_up(int /*signal*/) {
        constexpr std::string_view line =
            "bellwether: run cannot start its threads: check the limit of processes (ulimit -u, TasksMax=)\n";
        [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line.data(), line.size());
        ::_exit(exit_own_failure);
    }

    sighandler_t before_;
};

}  // namespace bellwether::run
