#include "node/history/life_note.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <optional>

#include "node/os/clock.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using protocol::Cause;

Boot boot(const std::string& id, std::uint64_t began_ms, pid_t killed = 0) {
    return {.id = id, .began_ms = began_ms, .killed_for_memory = [killed](pid_t process) { return process == killed; }};
}

TEST(ALifeNote, TellsHowADaemonEndedThatDidNotSaySo) {
    const std::string note = "running 42 5000 boot-1    \n";
    EXPECT_EQ(end_of_life(note, boot("boot-1", 1000)).cause, Cause::crashed);
    EXPECT_EQ(end_of_life(note, boot("boot-1", 1000, 42)).cause, Cause::out_of_memory);
    EXPECT_EQ(end_of_life(note, boot("boot-2", 6000)).cause, Cause::host_restarted);
    // This host was up before, so the disk has moved here from another one.
    EXPECT_EQ(end_of_life(note, boot("boot-2", 4000)).cause, Cause::unknown);
}

TEST(ALifeNote, ThatIsMissingOrDamagedTellsNothing) {
    for (const std::string note : {"", "\n", "runing 42", "running", "shutdownx"}) {
        EXPECT_EQ(end_of_life(note, boot("boot-1", 1000)).cause, Cause::unknown) << note;
    }
}

TEST(ALifeNote, IsReadByTheNextLife) {
    const tests::TemporaryDirectory directory;
    EXPECT_EQ(LifeNote{directory.path()}.last(), EndOfLife{});
    EXPECT_EQ(LifeNote{directory.path()}.last().cause, Cause::crashed);
    LifeNote{directory.path()}.end({Cause::disk_failed, "no space\nleft"});
    const LifeNote next{directory.path()};
    EXPECT_EQ(next.last(), (EndOfLife{Cause::disk_failed, "no space left"}));
    next.end({Cause::shutdown, ""});
    EXPECT_EQ(LifeNote{directory.path()}.last(), (EndOfLife{Cause::shutdown, ""}));
}

TEST(ALifeNote, TellsWhenTheLastLifeWasLastSeen) {
    const tests::TemporaryDirectory directory;
    const std::uint64_t before = time_of_day_ms();
    const LifeNote present{directory.path()};
    EXPECT_EQ(present.last_seen_ms(), std::nullopt);
    const auto file = directory.path() / "life";
    std::filesystem::last_write_time(file, std::filesystem::last_write_time(file) - std::chrono::hours{1});
    EXPECT_LT(LifeNote{directory.path()}.last_seen_ms(), before - 3'000'000);
    std::filesystem::last_write_time(file, std::filesystem::last_write_time(file) - std::chrono::hours{1});
    present.keep_fresh();
    EXPECT_GE(LifeNote{directory.path()}.last_seen_ms(), before - 1000);  // The kernel's time of files lags a little.
}

TEST(ALifeNote, ThatCannotBeWrittenIsNoProblem) {
    const LifeNote note{"/nowhere"};
    EXPECT_EQ(note.last(), EndOfLife{});
    note.sync();
    note.end({Cause::shutdown, ""});
}

}  // namespace
}  // namespace bellwether::node
