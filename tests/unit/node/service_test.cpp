#include "node/service.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>

#include <gtest/gtest.h>

#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

TEST(Signals, ComeAsSomethingToReadAndNotAsAnEnd) {
    Signals signals;
    EXPECT_FALSE(signals.take().has_value());
    ::kill(::getpid(), SIGTERM);
    pollfd item{.fd = signals.fd(), .events = POLLIN, .revents = 0};
    ASSERT_EQ(::poll(&item, 1, tests::patience_ms), 1);
    EXPECT_EQ(signals.take(), SIGTERM);
    EXPECT_FALSE(signals.take().has_value());
}

TEST(Signals, ThatOthersSendToDaemonsEndNone) {
    const auto lives_on = [] {
        const Signals signals;
        for (const int signal : {SIGUSR1, SIGUSR2, SIGALRM, SIGPROF, SIGPIPE, SIGIO, SIGRTMIN + 5}) {
            ::kill(::getpid(), signal);
        }
        ::_exit(signals.take() ? 1 : 0);
    };
    EXPECT_EXIT(lives_on(), ::testing::ExitedWithCode(0), "");
}

TEST(AProcess, HasItsStandardDescriptorsWhateverItWasStartedWith) {
    const auto opens = [] {
        for (int fd = 0; fd <= STDERR_FILENO; ++fd) ::close(fd);
        open_standard_descriptors();
        const int next = ::open("/dev/null", O_RDONLY);
        ::_exit(::write(STDERR_FILENO, "x", 1) == 1 && next > STDERR_FILENO ? 0 : 1);
    };
    EXPECT_EXIT(opens(), ::testing::ExitedWithCode(0), "");
}

TEST(AProcess, IsPreparedWithFilesForOwnerAndGroup) {
    const mode_t before = ::umask(0);
    prepare_process();
    EXPECT_EQ(::umask(before), mode_t{0027});
}

TEST(AProcess, IsPreparedWithDiceThatNobodyKnows) {
    std::srand(1);
    const int foreseen = std::rand();
    std::srand(1);
    prepare_process();
    EXPECT_NE(std::rand(), foreseen);
}

// In a child: what is closed stays closed.
TEST(AProcess, ThatClosesItsMemoryLeavesNoCoreAndShowsNothing) {
    const auto closes = [] {
        close_memory();
        rlimit core{1, 1};
        const bool is_closed = ::getrlimit(RLIMIT_CORE, &core) == 0 && core.rlim_max == 0;
        ::_exit(is_closed && ::prctl(PR_GET_DUMPABLE) == 0 ? 0 : 1);
    };
    EXPECT_EXIT(closes(), ::testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace bellwether::node
