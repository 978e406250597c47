#include "tools/run/program.hpp"

#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string_view>
#include <system_error>

#include "node/config/config_error.hpp"
#include "node/os/child.hpp"

namespace bellwether::run {

namespace {

int status_of(const std::string& path) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0) return exit_not_found;
    const bool executable = S_ISREG(status.st_mode) && ::access(path.c_str(), X_OK) == 0;
    return executable ? 0 : exit_cannot_execute;
}

// Where execvp() looks, in its order.
std::vector<std::string> paths_of(const std::string& command) {
    if (command.contains('/')) return {command};
    const char* path = std::getenv("PATH");
    std::vector<std::string> paths;
    std::istringstream folders{path == nullptr ? "/usr/bin:/bin" : path};
    for (std::string folder; std::getline(folders, folder, ':');)
        paths.push_back((folder.empty() ? "." : folder) + '/' + command);
    return paths;
}

// The kernel also says ENOENT of a file that exists, if the program that must run it does not.
std::string what_is_missing(const std::string& command) {
    for (const std::string& path : paths_of(command)) {
        if (status_of(path) != 0) continue;
        std::array<char, 256> beginning{};  // As much as the kernel reads.
        std::ifstream{path}.get(beginning.data(), std::ssize(beginning));
        std::string_view line{beginning.data()};
        if (!line.starts_with("#!")) return "the file exists, but not its loader: it may be built for another system";
        line.remove_prefix(std::min(line.find_first_not_of(" \t", 2), line.size()));
        const std::string_view interpreter = line.substr(0, line.find_first_of(" \t"));
        if (interpreter.ends_with('\r'))
            return "its first line ends with CRLF, as on Windows: convert the line ends to LF";
        return "its first line names the interpreter " + node::quote(interpreter) + ", which is missing";
    }
    return std::strerror(ENOENT);
}

[[noreturn]] void execute(const Program& program) {
    const std::vector<char*> words = node::pointers_to(program.words);
    ::execvp(words.front(), words.data());
    const int error = errno;
    const std::string why = error == ENOENT ? what_is_missing(program.words.front()) : std::strerror(error);
    (void)std::fprintf(stderr, "bellwether: cannot execute %s: %s\n", node::printable(words.front()).c_str(),
                       why.c_str());
    ::_exit(error == ENOENT ? exit_not_found : exit_cannot_execute);
}

// Without the variable, the command might act with the token, shard or slot of an outer `run`.
void set_or_exit(const std::string& name, const std::string& value) {
    if (::setenv(name.c_str(), value.c_str(), 1) == 0) return;
    (void)std::fprintf(stderr, "bellwether: the command cannot start: cannot set %s: %s\n", name.c_str(),
                       std::strerror(errno));
    ::_exit(exit_own_failure);
}

// The life of the child.
[[noreturn]] void wait_and_execute(const Program& program, const std::function<void()>& in_child, pid_t parent,
                                   int starter) {
    if (!node::die_with(parent)) ::_exit(exit_cannot_execute);
    in_child();
    program.signals.restore_but_hold_messages();  // Such as a SIGHUP to all processes of a standby.
    if (program.descriptors) ::setrlimit(RLIMIT_NOFILE, &*program.descriptors);
    Start start;
    if (::write(starter, "", 1) != 1 || ::read(starter, &start, sizeof start) != sizeof start) {
        ::_exit(exit_cannot_execute);  // The parent has ended.
    }
    for (const auto& [name, value] : program.environment) set_or_exit(name, value);
    for (const std::string& name : program.pid_variables) set_or_exit(name, std::to_string(::getpid()));
    set_or_exit("BELLWETHER_TOKEN", std::to_string(start.token));
    if (start.slot != 0) set_or_exit("BELLWETHER_SLOT", std::to_string(start.slot));
    // A shell ignores SIGINT and SIGQUIT for what it starts in the background, and many programs then set no handler.
    if (program.stop_signal) std::signal(*program.stop_signal, SIG_DFL);
    program.signals.restore();
    execute(program);
}

}  // namespace

int as_a_shell_says(int wait_status) {
    return WIFSIGNALED(wait_status) ? 128 + WTERMSIG(wait_status) : WEXITSTATUS(wait_status);
}

int look_for(const std::string& command) {
    int best = exit_not_found;
    for (const std::string& path : paths_of(command)) {
        const int status = status_of(path);
        if (status == 0) return 0;
        if (status == exit_cannot_execute) best = status;
    }
    return best;
}

WaitingProgram::WaitingProgram(const Program& program, const std::function<void()>& in_child) {
    const pid_t parent = ::getpid();
    node::Child child = node::Child::fork(
        [&](node::Descriptor starter) { wait_and_execute(program, in_child, parent, starter.get()); });
    pid_ = child.pid;
    starter_ = std::move(child.channel);
    char ready = 0;
    [[maybe_unused]] const auto size = ::read(starter_.get(), &ready, 1);  // Reads nothing if the child was killed.
}

WaitingProgram::~WaitingProgram() {
    starter_ = node::Descriptor{};
    siginfo_t end{};
    (void)::waitid(P_PID, static_cast<id_t>(pid_), &end, WEXITED | WNOWAIT);
}

void WaitingProgram::go(Start start) {
    // If the child is dead, the parent learns that in another way; SIGPIPE is blocked there.
    [[maybe_unused]] const auto written = ::write(starter_.get(), &start, sizeof start);
    starter_ = node::Descriptor{};
}

}  // namespace bellwether::run
