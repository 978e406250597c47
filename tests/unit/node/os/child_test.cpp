#include "node/os/child.hpp"

#include <array>
#include <csignal>
#include <cstdlib>
#include <string>
#include <system_error>

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

std::string read_until_end(const Descriptor& from) {
    std::string text;
    std::array<char, 256> buffer{};
    for (ssize_t size = 0; (size = ::read(from.get(), buffer.data(), buffer.size())) > 0;) {
        text.append(buffer.data(), static_cast<std::size_t>(size));
    }
    return text;
}

std::string printed_by(const std::string& line, const std::vector<std::string>& variables = {}) {
    std::array<int, 2> ends{};
    EXPECT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
    const Descriptor output{ends[0]};
    const pid_t pid = Child::execute({.words = {"sh", "-c", line}, .variables = variables, .output = ends[1]}).pid;
    ::close(ends[1]);
    std::string text = read_until_end(output);
    EXPECT_EQ(::waitpid(pid, nullptr, 0), pid);
    return text;
}

TEST(AChild, GetsOurEnvironmentWithTheChanges) {
    for (const char* name : {"KEPT", "REPLACED", "REMOVED"}) ::setenv(name, "old", 1);
    EXPECT_EQ(printed_by("echo $KEPT $REPLACED ${REMOVED-none} $ADDED", {"REPLACED=a=b", "REMOVED", "ADDED=new"}),
              "old a=b none new\n");
}

TEST(AChild, GetsNoInputAndNoneOfOurDescriptors) {
    const Descriptor open{::fcntl(STDERR_FILENO, F_DUPFD, 20)};
    EXPECT_EQ(printed_by("cat; ls /proc/$$/fd"), "0\n1\n2\n");
}

TEST(AChild, DoesNotIgnoreTheSignalsThatWeIgnore) {
    const auto before = std::signal(SIGUSR1, SIG_IGN);
    EXPECT_EQ(printed_by("echo before; kill -USR1 $$; echo after"), "before\n");
    (void)std::signal(SIGUSR1, before);
}

TEST(AChild, WhoseProgramIsMissingIsAnErrorThatNamesIt) {
    EXPECT_THAT([] { (void)Child::execute({.words = {"/no/such/program"}}); },
                ::testing::ThrowsMessage<std::system_error>(::testing::HasSubstr("cannot start /no/such/program: No")));
}

TEST(AChild, ThatIsForkedLeadsAProcessGroupAndHasAChannel) {
    const Child child = Child::fork([](Descriptor channel) {
        if (::getpgrp() == ::getpid()) std::ignore = ::write(channel.get(), "own", 3);
    });
    EXPECT_EQ(read_until_end(child.channel), "own");
    EXPECT_EQ(::waitpid(child.pid, nullptr, 0), child.pid);
}

}  // namespace
}  // namespace bellwether::node
