#include "node/health/check_script.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "node/health/check_run.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

CheckResult result_of_script(HealthCheck check) {
    check.timeout = std::chrono::hours{1};
    return *CheckRun{}.run(check, -1);
}

TEST(TheScriptOfACheck, FindsRelativePathsBesideTheConfiguration) {
    const tests::TemporaryDirectory folder;
    const HealthCheck check{.command = "./look now", .file = "it's $(ready)", .directory = folder.path()};
    EXPECT_EQ(result_of_script(check).text, "there is no " + (folder.path() / check.file).string());
    std::ofstream{folder.path() / check.file} << "";
    std::filesystem::create_symlink("/bin/echo", folder.path() / "look");
    EXPECT_EQ(result_of_script(check).text, "now");
}

TEST(TheScriptOfACheck, IsInTheArgumentsOfNoProcess) {
    EXPECT_TRUE(result_of_script({.command = "! grep -q needle /proc/$$/cmdline /proc/$PPID/cmdline"}).passed);
}

}  // namespace
}  // namespace bellwether::node
