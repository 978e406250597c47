#include "tools/cli/bench/process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <system_error>

#include "client/clock.hpp"
#include "node/os/child.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::bench {

namespace {

int made(int result, const char* what) {
    if (result < 0) throw std::system_error{errno, std::generic_category(), what};
    return result;
}

}  // namespace

Process::Process(const std::vector<std::string>& words, const std::filesystem::path& log) {
    const node::Descriptor output{
        made(::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600), "cannot write a log")};
    pid_ = node::Child::execute({.words = words, .output = output.get()}).pid;
}

// It is not reaped before kill(), so the pid is not that of another process.
void Process::send(int signal) const { ::kill(pid_, signal); }

// It polls, because some sandboxes refuse pidfd_open. No figure is taken from this time.
bool Process::has_ended(std::chrono::milliseconds within) const {
    constexpr int poll_interval_ms = 5;
    if (pid_ == 0) return true;
    for (const protocol::Time deadline = client::now() + within;;) {
        siginfo_t end{};
        const int result = ::waitid(P_PID, static_cast<id_t>(pid_), &end, WEXITED | WNOHANG | WNOWAIT);
        if (result != 0 || end.si_pid == pid_) return true;
        if (client::now() >= deadline || ::poll(nullptr, 0, poll_interval_ms) < 0) return false;
    }
}

void Process::kill() {
    if (pid_ == 0) return;
    send(SIGKILL);
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
    pid_ = 0;
}

}  // namespace bellwether::bench
