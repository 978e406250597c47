#include "tools/run/signals.hpp"

#include <gtest/gtest.h>

#include <array>
#include <csignal>
#include <set>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

namespace bellwether::run {
namespace {

bool is_readable(int fd) {
    pollfd item{.fd = fd, .events = POLLIN, .revents = 0};
    return ::poll(&item, 1, 0) == 1;
}

// Sets the disposition of a signal, and restores the old one at the end.
class Disposition {
public:
    Disposition(int signal, void (*action)(int)) : signal_{signal}, before_{std::signal(signal, action)} {}
    ~Disposition() { std::signal(signal_, before_); }
    Disposition(const Disposition&) = delete;
    Disposition& operator=(const Disposition&) = delete;

private:
    int signal_;
    void (*before_)(int);
};

TEST(SignalsForTheCommand, WaitToBeTakenInsteadOfEndingTheProcess) {
    const Signals signals;
    EXPECT_FALSE(is_readable(signals.fd()));
    EXPECT_FALSE(signals.next());
    const std::set<int> sent{SIGTERM, SIGINT,  SIGQUIT,  SIGHUP,  SIGUSR1,  SIGUSR2, SIGTSTP,
                             SIGTTIN, SIGTTOU, SIGWINCH, SIGALRM, SIGRTMIN, SIGRTMAX};
    for (const int signal : sent) ::kill(::getpid(), signal);
    EXPECT_TRUE(is_readable(signals.fd()));
    std::set<int> taken;
    while (const auto signal = signals.next()) taken.insert(*signal);
    EXPECT_EQ(taken, sent);
    EXPECT_FALSE(is_readable(signals.fd()));
}

// The command may have set a handler.
TEST(SignalsForTheCommand, ThoseThatWereIgnoredBeforeAreTakenButEndNothing) {
    for (const int signal : {SIGHUP, SIGINT, SIGQUIT}) {
        const Disposition ignored{signal, SIG_IGN};
        const Signals signals;
        ::kill(::getpid(), signal);
        EXPECT_EQ(signals.next(), signal);
        EXPECT_FALSE(signals.asks_to_end(signal) || signals.ends_a_wait(signal)) << signal;
    }
}

TEST(SignalsForTheCommand, AFailedWriteOfRunIsNoneOfThem) {
    const Signals signals;
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe(ends.data()), 0);
    ::close(ends[0]);
    EXPECT_EQ(::write(node::Descriptor{ends[1]}.get(), "x", 1), -1);
    EXPECT_FALSE(signals.next());
}

TEST(SignalsForTheCommand, AfterwardsTheyDoWhatTheyDidBefore) {
    sigset_t before;
    sigset_t after;
    ::sigprocmask(SIG_BLOCK, nullptr, &before);
    {
        const Signals signals;
        ::kill(::getpid(), SIGUSR1);  // It has found no command, and must not end this process later.
    }
    ::sigprocmask(SIG_BLOCK, nullptr, &after);
    for (int signal = 1; signal < SIGRTMIN; ++signal) {
        EXPECT_EQ(::sigismember(&before, signal), ::sigismember(&after, signal)) << signal;
    }
}

TEST(SignalsForTheCommand, ThoseThatEndAProcessEndAWaitToo) {
    const Disposition interrupt{SIGINT, SIG_DFL};
    const Disposition quit{SIGQUIT, SIG_DFL};
    const Signals signals;
    for (const int signal : {SIGTERM, SIGINT, SIGQUIT}) EXPECT_TRUE(signals.ends_a_wait(signal)) << signal;
    for (const int signal : {SIGUSR1, SIGUSR2}) EXPECT_FALSE(signals.ends_a_wait(signal)) << signal;
}

TEST(SignalsForTheCommand, AHangupEndsAWaitWhereThereIsATerminal) {
    const pid_t child = ::fork();
    if (child == 0) {
        ::setsid();  // A new session has no terminal.
        ::_exit(Signals{}.ends_a_wait(SIGHUP) ? 1 : 0);
    }
    int status = -1;
    ASSERT_EQ(::waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
}

TEST(SignalsForTheCommand, ThoseThatEndAProcessAreForAllOfIt) {
    const Disposition interrupt{SIGINT, SIG_DFL};
    const Disposition quit{SIGQUIT, SIG_DFL};
    const Signals signals;
    for (const int signal : {SIGTERM, SIGINT, SIGQUIT}) EXPECT_TRUE(signals.asks_to_end(signal)) << signal;
    for (const int signal : {SIGHUP, SIGUSR1, SIGUSR2}) EXPECT_FALSE(signals.asks_to_end(signal)) << signal;
}

}  // namespace
}  // namespace bellwether::run
