#include "tools/cli/leader/watch_command.hpp"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "client/clock.hpp"
#include "node/os/child.hpp"
#include "protocol/base/wording.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

constexpr int command_poll_ms = 20;

std::string outcome_of(int wait_status) {
    return WIFSIGNALED(wait_status) ? "was ended by signal " + std::to_string(WTERMSIG(wait_status))
                                    : "ended with status " + std::to_string(WEXITSTATUS(wait_status));
}

}  // namespace

WatchCommand::~WatchCommand() {
    if (is_running() && !was_told_to_end_) tell_to_end(client::now());
    while (is_running()) {
        (void)::poll(nullptr, 0, command_poll_ms);
        look(client::now());
    }
}

void WatchCommand::start(const std::vector<std::string>& environment, protocol::Time now) {
    // It dies with this process, so that no command of this watch runs beside one of the next.
    pid_ = node::Child::execute({.words = {"/bin/sh", "-c", line_}, .variables = environment}).pid;
    end_by_ = now + timeout_;
    was_told_to_end_ = false;
}

void WatchCommand::look(protocol::Time now) {
    int status = 0;
    if (!is_running()) return;
    if (::waitpid(pid_, &status, WNOHANG) == pid_) {
        if (was_told_to_end_) ::kill(-pid_, SIGKILL);  // What it has left behind.
        if (!was_told_to_end_ && status != 0) run::say("the command " + outcome_of(status));
        pid_ = 0;
    } else if (now >= end_by_ && was_told_to_end_) {
        ::kill(-pid_, SIGKILL);
    } else if (now >= end_by_) {
        run::say("the command has not ended within " + protocol::text(timeout_) + ", so it is stopped");
        tell_to_end(now);
    }
}

void WatchCommand::tell_to_end(protocol::Time now) {
    ::kill(-pid_, SIGTERM);
    was_told_to_end_ = true;
    end_by_ = now + command_grace;
}

}  // namespace bellwether::cli
