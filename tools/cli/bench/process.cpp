#include "tools/cli/bench/process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <system_error>

#include "node/os/child.hpp"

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
    pidfd_ = node::Descriptor{static_cast<int>(::syscall(SYS_pidfd_open, pid_, 0))};
    if (!pidfd_) {
        const int error = errno;
        kill();
        throw std::system_error{error, std::generic_category(), "cannot watch a process"};
    }
}

// It is not reaped before kill(), so the pid is not that of another process.
void Process::send(int signal) const { ::kill(pid_, signal); }

bool Process::has_ended(std::chrono::milliseconds within) const {
    pollfd end{.fd = pidfd_.get(), .events = POLLIN, .revents = 0};
    return ::poll(&end, 1, static_cast<int>(within.count())) > 0;
}

void Process::kill() {
    if (pid_ == 0) return;
    send(SIGKILL);
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
    pid_ = 0;
}

}  // namespace bellwether::bench
