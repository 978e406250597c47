#include "tools/cli/leader/watch_command.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include "client/clock.hpp"
#include "protocol/wording.hpp"
#include "tools/run/say.hpp"

namespace bellwether::cli {

namespace {

constexpr int command_poll_ms = 20;

std::string name_in(const std::string& variable) { return variable.substr(0, variable.find('=') + 1); }

// Our own variables replace those that this process has inherited.
std::vector<std::string> with_inherited(std::vector<std::string> variables) {
    const std::size_t own = variables.size();
    for (char** inherited = environ; *inherited != nullptr; ++inherited) {
        const std::string variable{*inherited};
        const bool is_replaced = std::any_of(variables.begin(), variables.begin() + static_cast<std::ptrdiff_t>(own),
                                             [&](const auto& each) { return name_in(each) == name_in(variable); });
        if (!is_replaced) variables.push_back(variable);
    }
    return variables;
}

// Between fork and exec only calls that are safe in a process with threads.
[[noreturn]] void become(char* const* words, char* const* environment, pid_t parent) {
    ::setpgid(0, 0);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // No command of this watch runs beside one of the next.
    const int input = ::open("/dev/null", O_RDONLY);
    if (::getppid() != parent || input < 0 || ::dup2(input, STDIN_FILENO) < 0) ::_exit(126);
    ::close_range(STDERR_FILENO + 1, ~0U, 0);
    ::execve("/bin/sh", words, environment);
    ::_exit(127);
}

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
    std::vector<std::string> variables = with_inherited(environment);
    std::vector<char*> pointers;
    pointers.reserve(variables.size() + 1);
    for (std::string& variable : variables) pointers.push_back(variable.data());
    pointers.push_back(nullptr);
    std::array<std::string, 2> options{"sh", "-c"};
    const std::array<char*, 4> words{options[0].data(), options[1].data(), line_.data(), nullptr};
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child < 0) throw std::system_error(errno, std::generic_category(), "cannot start the command");
    if (child == 0) become(words.data(), pointers.data(), parent);
    ::setpgid(child, child);  // Both do it, as either may be first.
    pid_ = child;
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
