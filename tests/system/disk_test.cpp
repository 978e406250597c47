// A disk that takes no more. A voter whose vote cannot be written must not have cast it, so the daemon ends, loudly.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sched.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include "tests/support/real_mesh.hpp"

namespace bellwether::tests {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// Bravo cannot write any more, and alpha's death makes it try.
void expect_that_bravo_ends_and_the_others_go_on(RealMesh& mesh, const Leadership& before) {
    mesh.kill("alpha");
    EXPECT_EQ(mesh.await_end("bravo"), 1);
    EXPECT_THAT(last_lines_of(mesh.log("bravo"), 1), HasSubstr(" error " + mesh.state_dir("bravo").string()));
    EXPECT_GT(mesh.await_leader("charlie").token, before.token);

    mesh.start("alpha");
    (void)mesh.await_leader("alpha");
}

TEST(FullDiskInRealTime, AFileThatMayNotGrowEndsTheDaemonAndTheOthersGoOn) {
    RealMesh mesh;
    Launch launch = mesh.launch_of("bravo");
    launch.ignores_file_size_signal = true;
    mesh.start("bravo", launch);
    const Leadership before = mesh.start_all_behind("alpha");

    // Beyond this nothing may be written, as its write-ahead log will; what it tells people is shorter, and goes on.
    constexpr rlim_t size = 12'000;
    ASSERT_GT(size, 2 * fs::file_size(mesh.log("bravo")));
    const rlimit no_more{.rlim_cur = size, .rlim_max = size};
    ASSERT_EQ(::prlimit(mesh.process("bravo").pid(), RLIMIT_FSIZE, &no_more, nullptr), 0) << std::strerror(errno);
    expect_that_bravo_ends_and_the_others_go_on(mesh, before);
}

// Alpha cannot write its votes for the leaders of other elections. It needs no disk to hand over what it leads.
TEST(FullDiskInRealTime, ALeaderHandsOverBeforeItEnds) {
    RealMesh mesh;
    Launch launch = mesh.launch_of("alpha");
    launch.ignores_file_size_signal = true;
    mesh.start("alpha", launch);
    const Leadership before = mesh.start_all_behind("alpha");

    constexpr rlim_t size = 12'000;
    const rlimit no_more{.rlim_cur = size, .rlim_max = size};
    ASSERT_EQ(::prlimit(mesh.process("alpha").pid(), RLIMIT_FSIZE, &no_more, nullptr), 0) << std::strerror(errno);
    for (const std::string election : {"one", "two", "three"}) {  // Each vote needs a page.
        const std::string at = mesh.run_dir("charlie");
        EXPECT_EQ(mesh.order("charlie", {"run", "--election", election, "--run-dir", at, "--", "true"}).status, 0);
    }
    EXPECT_EQ(mesh.await_end("alpha"), 1);
    EXPECT_GT(mesh.await_leader("bravo").token, before.token);
    EXPECT_EQ(mesh.listener().record().newest_of("charlie")->said.reason, protocol::Reason::health);
}

// Mounted where only this process and those it starts see it.
class SmallDisk {
public:
    explicit SmallDisk(fs::path where) : where_{std::move(where)} {
        fs::create_directories(where_);
        is_there_ = ::unshare(CLONE_NEWNS) == 0 && ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                    ::mount("tmpfs", where_.c_str(), "tmpfs", 0, "size=256k") == 0;
    }
    ~SmallDisk() {
        if (is_there_) ::umount2(where_.c_str(), MNT_DETACH);
    }
    SmallDisk(const SmallDisk&) = delete;
    SmallDisk& operator=(const SmallDisk&) = delete;

    [[nodiscard]] bool is_there() const { return is_there_; }

    void fill() const {
        std::ofstream filler{where_ / "filler"};
        const std::string page(4096, 'x');
        while (filler.write(page.data(), static_cast<std::streamsize>(page.size())).flush()) {
        }
    }

private:
    fs::path where_;
    bool is_there_{};
};

TEST(FullDiskInRealTime, ADiskWithoutRoomEndsTheDaemonAndTheOthersGoOn) {
    if (::geteuid() != 0) GTEST_SKIP() << "needs root, to mount a small disk";
    RealMesh mesh;
    const SmallDisk disk{mesh.state_dir("bravo")};
    if (!disk.is_there()) GTEST_SKIP() << "cannot mount a small disk here: " << std::strerror(errno);
    const Leadership before = mesh.start_all_behind("alpha");
    disk.fill();
    expect_that_bravo_ends_and_the_others_go_on(mesh, before);
}

}  // namespace
}  // namespace bellwether::tests
