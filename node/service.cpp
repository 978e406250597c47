#include "node/service.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <string>
#include <system_error>

#include <spdlog/spdlog.h>

#include "node/guard/descriptor_limit.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {

namespace {

sigset_t awaited_signals() {
    sigset_t set;
    ::sigemptyset(&set);
    for (const int signal : {SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGCONT}) ::sigaddset(&set, signal);
    return set;
}

void ignore_the_others() {
    for (const int signal :
         {SIGPIPE, SIGUSR1, SIGUSR2, SIGALRM, SIGVTALRM, SIGPROF, SIGIO, SIGPWR, SIGSTKFLT, SIGXFSZ}) {
        std::signal(signal, SIG_IGN);
    }
    for (int signal = SIGRTMIN; signal <= SIGRTMAX; ++signal) std::signal(signal, SIG_IGN);
}

// libzmq derives the ids of a ROUTER's connections from rand(), and they must not be predictable (zmtp_greeting.hpp).
void seed_rand() {
    unsigned seed = 0;
    if (::getrandom(&seed, sizeof seed, 0) != static_cast<ssize_t>(sizeof seed)) {
        throw std::system_error{errno, std::generic_category(), "the kernel gives no random numbers"};
    }
    std::srand(seed);
}

void log_failure_of_thread(const std::string& line, bool is_last) {
    const auto queued = spdlog::default_logger();
    if (queued == nullptr) return print_failure(line, is_last);  // A lookup of a name may outlast the log.
    queued->error("{}", line);
    if (is_last) queued->flush();
}

}  // namespace

void open_standard_descriptors() {
    int opened = -1;
    do {
        opened = ::open("/dev/null", O_RDWR);  // Returns the lowest free number.
    } while (opened >= 0 && opened <= STDERR_FILENO);
    if (opened >= 0) ::close(opened);
}

void prepare_process() {
    // To connect takes the right to write, so no other user reaches a new socket before its mode is set. All threads
    // share the umask, so nothing changes it later.
    ::umask(0027);
    failure_log = log_failure_of_thread;
    limit_descriptors();
    seed_rand();
    ::mallopt(M_ARENA_MAX, 1);
}

void close_memory() {
    const rlimit none{};
    ::setrlimit(RLIMIT_CORE, &none);
    ::prctl(PR_SET_DUMPABLE, 0);
}

Signals::Signals() {
    const sigset_t set = awaited_signals();
    ignore_the_others();
    ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
    descriptor_ = Descriptor{::signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC)};
    if (!descriptor_) throw std::system_error(errno, std::generic_category(), "no signalfd");
}

Signals::~Signals() {
    const sigset_t set = awaited_signals();
    while (take()) {
        // A late signal must not end the process by its default action when it is unblocked.
    }
    ::pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
}

std::optional<int> Signals::take() const {
    signalfd_siginfo info{};
    if (::read(fd(), &info, sizeof info) != sizeof info) return std::nullopt;
    return static_cast<int>(info.ssi_signo);
}

}  // namespace bellwether::node
