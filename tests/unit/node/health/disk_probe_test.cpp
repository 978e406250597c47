#include "node/health/disk_probe.hpp"

#include <gtest/gtest.h>

#include "node/os/clock.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

bool comes_to_say(const DiskProbe& probe, const std::string& code) {
    return tests::eventually([&] { return probe.trouble(clock_now()).value_or(protocol::Trouble{}).code == code; });
}

TEST(ADiskProbeInRealTime, ReportsADirectoryThatCannotBeWrittenUntilItCan) {
    const tests::TemporaryDirectory directory;
    const DiskProbe probe{directory.path() / "state", 1h};
    EXPECT_TRUE(comes_to_say(probe, "disk_fails"));
    std::filesystem::create_directory(directory.path() / "state");
    EXPECT_TRUE(comes_to_say(probe, ""));
    EXPECT_TRUE(std::filesystem::is_empty(directory.path() / "state"));
}

TEST(ADiskProbeInRealTime, ReportsWritesThatOutlastTheLease) {
    const tests::TemporaryDirectory directory;
    DiskProbe probe{directory.path(), 1ns};
    probe.suspect();
    EXPECT_TRUE(comes_to_say(probe, "slow_disk"));
}

}  // namespace
}  // namespace bellwether::node
