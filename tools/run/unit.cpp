#include "tools/run/unit.hpp"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <string>
#include <utility>

#include "client/clock.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::run {

Unit::Unit() : feed_at_{watchdog() && exists() ? protocol::long_ago : protocol::never} {
    if (const auto warning = systemd_.warning()) warnings_.push_back(*warning);
    if (node::names_this_process("SYSTEMD_EXEC_PID")) pid_variables_.emplace_back("SYSTEMD_EXEC_PID");
    if (node::names_this_process("LISTEN_PID")) {
        pid_variables_.emplace_back("LISTEN_PID");
        ::unsetenv("LISTEN_PIDFDID");  // Another name of this process, which a program checks only if it is set.
    } else if (const char* pid = std::getenv("LISTEN_PID"); pid != nullptr && std::getenv("LISTEN_FDS") != nullptr) {
        warnings_.push_back(std::string{"the command will not take the sockets of the unit: LISTEN_PID is \""} + pid +
                            "\", not the pid of `run`; if that is the start script of the unit, let it start `run` "
                            "with exec");
    }
    for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) ::unsetenv(name);
}

std::optional<std::string> Unit::report(std::size_t commands) {
    std::string words;
    if (!commands_) words += "READY=1\n";
    if (std::exchange(commands_, commands) != commands) {
        words +=
            commands == 0 ? "STATUS=standing by\n" : "STATUS=running " + protocol::amount(commands, "command") + '\n';
    }
    if (const protocol::Time now = client::now(); now >= feed_at_) {
        words += "WATCHDOG=1\n";
        feed_at_ = now + *watchdog() / 4;
    }
    if (words.empty() || !exists()) return std::nullopt;
    const bool was_heard = std::exchange(is_heard_, systemd_.tell(words));
    if (is_heard_ || !was_heard) return std::nullopt;
    const std::string why = std::strerror(errno);
    return std::string{"warning: cannot "} + (watchdog() ? "feed the watchdog of the unit" : "report to systemd") +
           ": a write to NOTIFY_SOCKET has failed: " + why;
}

}  // namespace bellwether::run
