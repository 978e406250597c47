#include "node/os/child.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <exception>
#include <string_view>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace bellwether::node {
namespace {

constexpr int exit_of_failed_child = 125;
constexpr int exit_not_started = 127;

std::string_view variable_name(std::string_view variable) { return variable.substr(0, variable.find('=')); }

std::vector<std::string> environment_with(const std::vector<std::string>& changes) {
    std::vector<std::string> all;
    for (char** entry = environ; *entry != nullptr; ++entry) all.emplace_back(*entry);
    for (const std::string& change : changes) {
        std::erase_if(all, [&](const std::string& each) { return variable_name(each) == variable_name(change); });
        if (variable_name(change) != change) all.push_back(change);
    }
    return all;
}

void reset_signals() {
    for (int signal = 1; signal < NSIG; ++signal) (void)std::signal(signal, SIG_DFL);
    sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

// Leaves only the three standard descriptors, and the channel until the program is executed. Returns the channel.
int arrange_descriptors(int input, int output, int channel) {
    constexpr int kept = STDERR_FILENO + 1;
    if (input >= 0) ::dup2(input, STDIN_FILENO);
    if (output >= 0) {
        ::dup2(output, STDOUT_FILENO);
        ::dup2(output, STDERR_FILENO);
    }
    if (channel != kept) ::dup3(channel, kept, O_CLOEXEC);
    close_from(kept + 1);
    if (input >= 0) return kept;
    ::close(STDIN_FILENO);
    (void)::open("/dev/null", O_RDONLY);  // Gets the lowest number.
    return kept;
}

}  // namespace

Child Child::fork(const std::function<void(Descriptor channel)>& life) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        throw std::system_error{errno, std::generic_category(), "socketpair"};
    }
    Descriptor ours{ends[0]};
    Descriptor theirs{ends[1]};
    const pid_t pid = ::fork();
    if (pid < 0) throw std::system_error{errno, std::generic_category(), "fork"};
    ::setpgid(pid, pid);  // Both processes do it, as either may be first.
    if (pid > 0) return {.pid = pid, .channel = std::move(ours)};
    ours = Descriptor{};
    try {
        life(std::move(theirs));
    } catch (const std::exception&) {
        ::_exit(exit_of_failed_child);  // The handlers and destructors above this call belong to the parent.
    }
    ::_exit(0);
}

// This process may have threads, so the child allocates no memory. It reports only a failure.
Child Child::execute(const Program& program) {
    const std::vector<std::string> environment = environment_with(program.variables);
    const std::vector<char*> words = pointers_to(program.words);
    const std::vector<char*> variables = pointers_to(environment);
    const pid_t parent = ::getpid();
    const Child child = fork([&](Descriptor to_parent) {
        if (program.dies_with_thread && !die_with(parent)) ::_exit(exit_not_started);
        const int report = arrange_descriptors(program.input, program.output, to_parent.release());
        reset_signals();
        ::execvpe(words.front(), words.data(), variables.data());
        const int error = errno;
        (void)::send(report, &error, sizeof error, MSG_NOSIGNAL);
        ::_exit(exit_not_started);
    });
    int error = 0;
    while (::read(child.channel.get(), &error, sizeof error) < 0 && errno == EINTR) {
    }
    if (error == 0) return {.pid = child.pid};
    (void)::waitpid(child.pid, nullptr, 0);
    throw std::system_error{error, std::generic_category(), "cannot start " + program.words.front()};
}

bool die_with(pid_t parent) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    return ::getppid() == parent;
}

// Linux has close_range() since 5.9, and some sandboxes refuse it.
void close_from(int first) {
    if (::close_range(static_cast<unsigned>(first), ~0U, 0) == 0) return;
    constexpr rlim_t most = 65'536;
    rlimit allowed{.rlim_cur = most, .rlim_max = most};
    (void)::getrlimit(RLIMIT_NOFILE, &allowed);
    for (int fd = first; fd < static_cast<int>(std::min(allowed.rlim_cur, most)); ++fd) ::close(fd);
}

std::vector<char*> pointers_to(const std::vector<std::string>& words) {
    std::vector<char*> pointers;
    pointers.reserve(words.size() + 1);
    for (const std::string& word : words) pointers.push_back(const_cast<char*>(word.c_str()));
    pointers.push_back(nullptr);
    return pointers;
}

}  // namespace bellwether::node
