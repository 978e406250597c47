#include "tools/run/program.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include <sys/wait.h>
#include <unistd.h>

#include "tests/support/surroundings.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::run {
namespace {

TEST(LookingForACommand, SaysWhatAShellWould) {
    const bellwether::tests::TemporaryDirectory directory;
    const std::filesystem::path plain = directory.path() / "plain";
    std::ofstream{plain} << "text";
    EXPECT_EQ(look_for("/bin/sh"), 0);
    EXPECT_EQ(look_for("sh"), 0);
    EXPECT_EQ(look_for(plain), exit_cannot_execute);
    EXPECT_EQ(look_for(directory.path()), exit_cannot_execute);
    EXPECT_EQ(look_for(directory.path() / "absent"), exit_not_found);
    EXPECT_EQ(look_for("no-such-command-anywhere"), exit_not_found);
}

int status_of(pid_t pid) {
    int status = 0;
    EXPECT_EQ(::waitpid(pid, &status, 0), pid);
    return status;
}

Program script(const std::string& text) { return {.words = {"/bin/sh", "-c", text}, .environment = {{"WORD", "yes"}}}; }

TEST(AProgramInRealTime, WaitsInAGroupOfItsOwnAndRunsWithItsToken) {
    const Program wanted = script("test $BELLWETHER_TOKEN-$WORD = 1001-yes");
    WaitingProgram program{wanted, [] {}};
    EXPECT_EQ(::getpgid(program.pid()), program.pid());
    EXPECT_EQ(::waitpid(program.pid(), nullptr, WNOHANG), 0);
    program.go({.token = 1001});
    const int status = status_of(program.pid());
    EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 0);
}

// A script without #! is run by a shell, which gets a copy of the arguments.
TEST(AProgramInRealTime, MayBeAScriptThatNamesNoShellWithThousandsOfWords) {
    if (!tests::may_execute_temporary_files()) GTEST_SKIP() << "the temporary directory is mounted with noexec";
    const bellwether::tests::TemporaryDirectory directory;
    const std::filesystem::path file = directory.path() / "script";
    std::ofstream{file} << "test $# = 12000\n";
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);
    Program wanted{.words = {file}, .environment = {}};
    wanted.words.resize(12001, "word");
    WaitingProgram program{wanted, [] {}};
    program.go({.token = 1});
    EXPECT_EQ(status_of(program.pid()), 0);
}

TEST(AProgramInRealTime, ThatIsToldNothingNeverRuns) {
    pid_t pid = 0;
    {
        const Program wanted = script("exit 0");
        const WaitingProgram program{wanted, [] {}};
        pid = program.pid();
    }
    EXPECT_EQ(WEXITSTATUS(status_of(pid)), exit_cannot_execute);
}

TEST(AProgramInRealTime, ThatCannotBeExecutedEndsAsInAShell) {
    const Program wanted{.words = {"/no/such/program"}, .environment = {}};
    WaitingProgram program{wanted, [] {}};
    program.go({.token = 1});
    EXPECT_EQ(WEXITSTATUS(status_of(program.pid())), exit_not_found);
}

}  // namespace
}  // namespace bellwether::run
