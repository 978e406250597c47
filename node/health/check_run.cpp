#include "node/health/check_run.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <system_error>
#include <utility>
#include <vector>

#include "node/config/config_error.hpp"
#include "node/config/values.hpp"
#include "node/health/check_script.hpp"
#include "node/os/child.hpp"
#include "node/os/clock.hpp"
#include "node/os/descriptor.hpp"
#include "node/os/thread.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::Time;

namespace {

constexpr std::size_t longest_output = 4096;  // So much of its end is kept.
constexpr std::size_t longest_line = 200;
constexpr Duration look_interval = 20ms;  // The end of a process that has closed its output is found by looking.
constexpr Duration time_to_die = 500ms;

// Ends the check even if this process is killed: a second shell waits for the end of its input, a pipe from this
// process, and then kills the process group. It is no child of the check, whose `wait` would wait for it.
constexpr const char* watchdog = "( (read -r _ <&3; kill -s KILL 0) >&- 2>&- & ) 3<&0; exec </dev/null; ";

struct Pipe {
    Descriptor read_end;
    Descriptor write_end;
};

Pipe open_pipe() {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error{errno, std::generic_category(), "cannot start"};
    return {.read_end = Descriptor{ends[0]}, .write_end = Descriptor{ends[1]}};
}

struct Started {
    pid_t pid{};
    Descriptor output;
    Descriptor input;  // The check is killed when this is closed.
};

// Throws std::system_error.
Started start(const HealthCheck& check) {
    Pipe input = open_pipe();
    Pipe output = open_pipe();
    (void)::fcntl(output.read_end.get(), F_SETFL, O_NONBLOCK);
    const std::string script = watchdog + script_of(check);
    // The script is not among the arguments, where `pgrep -f PATTERN` would find itself. A service manager would take
    // messages of the check for the daemon's.
    const Child child =
        Child::execute({.words = {"/bin/sh", "-c", "eval \"$BELLWETHER_CHECK\""},
                        .variables = {"BELLWETHER_CHECK=" + script, "NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC"},
                        .input = input.read_end.get(),
                        .output = output.write_end.get(),
                        .dies_with_thread = false});
    // The daemon runs before other work; its check does not.
    (void)::setpriority(PRIO_PGRP, static_cast<id_t>(child.pid), 0);
    return {.pid = child.pid, .output = std::move(output.read_end), .input = std::move(input.write_end)};
}

// Reads what is there, and keeps the end. False once all writers have closed it.
bool read_output(int fd, std::string& output) {
    std::array<char, longest_output> buffer{};
    for (;;) {
        const ssize_t size = ::read(fd, buffer.data(), buffer.size());
        if (size <= 0) return size < 0 && errno == EAGAIN;
        output.append(buffer.data(), static_cast<std::size_t>(size));
        if (output.size() > longest_output) output.erase(0, output.size() - longest_output);
    }
}

std::string last_line(std::string_view output) {
    const std::size_t end = output.find_last_not_of(" \t\r\n");
    if (end == std::string_view::npos) return "";
    std::string_view line = output.substr(0, end + 1);
    line.remove_prefix(line.rfind('\n') + 1);
    return without_controls(protocol::cut(line, longest_line));
}

// It stays a zombie, so that its number, and that of its process group, are not used again.
bool has_ended(pid_t pid) {
    siginfo_t end{};
    return ::waitid(P_PID, static_cast<id_t>(pid), &end, WEXITED | WNOHANG | WNOWAIT) == 0 && end.si_pid == pid;
}

enum class End : std::uint8_t { ended, late, stopped };

End await(pid_t pid, int output_fd, int stop, const CheckRun::Clock& clock, Time deadline, std::string& output) {
    std::array<pollfd, 2> items{
        {{.fd = output_fd, .events = POLLIN, .revents = 0}, {.fd = stop, .events = POLLIN, .revents = 0}}};
    for (;;) {
        const Duration left = std::clamp<Duration>(deadline - clock(), 0ms, look_interval);
        (void)::poll(items.data(), items.size(),
                     static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(left).count()));
        const bool is_over = has_ended(pid);
        if (items[0].revents != 0 && !read_output(output_fd, output)) items[0].fd = -1;
        if (is_over) {
            (void)read_output(output_fd, output);
            return End::ended;
        }
        if (items[1].revents != 0) return End::stopped;
        if (left == 0ms) return End::late;
    }
}

// Returns the wait status, or nothing if the kernel does not let go of the process. Also reaps the others of its group
// that this process has adopted.
std::optional<int> end_group(pid_t pid) {
    ::kill(-pid, SIGKILL);
    std::optional<int> result;
    for (const Time deadline = clock_now() + time_to_die;;) {
        int status = 0;
        const pid_t reaped = ::waitpid(-pid, &status, WNOHANG);
        if (reaped == pid) result = status;
        if (reaped > 0) continue;
        if (reaped < 0 || clock_now() >= deadline) return result;
        (void)::poll(nullptr, 0, 1);
    }
}

bool adopts_orphans() {
    int adopts = 0;
    (void)::prctl(PR_GET_CHILD_SUBREAPER, &adopts);
    return adopts != 0;
}

// Those that had left the process group of their check.
void reap_adopted() {
    while (adopts_orphans() && ::waitpid(-1, nullptr, WNOHANG) > 0) {
    }
}

std::string reason_of(int status) {
    if (WIFSIGNALED(status)) return "ended by signal " + std::to_string(WTERMSIG(status));
    return "exit status " + std::to_string(WEXITSTATUS(status));
}

CheckResult failure(const std::string& why) { return {.passed = false, .text = why}; }

}  // namespace

void adopt_orphans_of_checks() {
    (void)::prctl(PR_SET_CHILD_SUBREAPER, 1);
    leave_orphans_to_kernel();
}

void leave_orphans_to_kernel() {
    if (adopts_orphans()) std::signal(SIGCHLD, SIG_IGN);
    reap_adopted();
}

bool CheckRun::is_stuck() {
    if (last_ != 0 && ::waitpid(last_, nullptr, WNOHANG) != 0) last_ = 0;
    return last_ != 0;
}

std::optional<CheckResult> CheckRun::run(const HealthCheck& check, int stop) {
    std::optional<CheckResult> result;
    const auto error = try_alone("running the check", [&] { result = start_and_judge(check, stop); });
    if (error) return failure(last_line(*error));
    return result;
}

std::optional<CheckResult> CheckRun::start_and_judge(const HealthCheck& check, int stop) {
    if (is_stuck()) return failure("the last check hangs in the kernel and cannot be ended");
    const Time deadline = clock_() + check.timeout;
    Started started;
    try {
        started = start(check);
    } catch (const std::system_error& error) {
        return failure(error.what());
    }
    std::string output;
    const End end = await(started.pid, started.output.get(), stop, clock_, deadline, output);
    const auto status = end_group(started.pid);
    reap_adopted();
    if (!status) last_ = started.pid;
    if (end == End::stopped) return std::nullopt;
    std::string line = last_line(output);
    if (end == End::late)
        return failure("no result within " + to_text(check.timeout) + (line.empty() ? "" : ": " + line));
    const bool passed = status && WIFEXITED(*status) && WEXITSTATUS(*status) == 0;
    if (!passed && line.empty()) line = reason_of(status.value_or(0));
    return CheckResult{.passed = passed, .text = std::move(line)};
}

}  // namespace bellwether::node
