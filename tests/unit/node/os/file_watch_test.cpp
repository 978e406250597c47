#include "node/os/file_watch.hpp"

#include <atomic>
#include <filesystem>
#include <fstream>
#include <new>

#include <gtest/gtest.h>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

class WatchedFiles : public ::testing::Test {
protected:
    void SetUp() override {
        std::ofstream{mesh_file} << "one";
        expect_one_report();
    }

    void expect_one_report() {
        EXPECT_FALSE(watched.has_new_state());
        EXPECT_TRUE(watched.has_new_state());
        EXPECT_FALSE(watched.has_new_state());
    }

    bellwether::tests::TemporaryDirectory temporary;
    std::filesystem::path mesh_file = temporary.path() / "mesh.toml";
    std::filesystem::path key_file = temporary.path() / "a.secret";
    FileChanges watched{{mesh_file, key_file}};
};

TEST_F(WatchedFiles, AreNotReportedWhileTheyGrow) {
    for (int part = 0; part < 3; ++part) {
        std::ofstream{mesh_file, std::ios::app} << "more";
        EXPECT_FALSE(watched.has_new_state());
    }
    EXPECT_TRUE(watched.has_new_state());
}

TEST_F(WatchedFiles, AreReportedWhenOneAppearsOrVanishes) {
    std::ofstream{key_file} << "key";
    expect_one_report();
    std::filesystem::remove(mesh_file);
    expect_one_report();
}

TEST_F(WatchedFiles, AreFollowedThroughLinks) {
    std::filesystem::rename(mesh_file, temporary.path() / "target");
    std::filesystem::create_symlink("target", key_file);
    expect_one_report();
    std::ofstream{temporary.path() / "next"} << "two";
    std::filesystem::rename(temporary.path() / "next", temporary.path() / "target");
    expect_one_report();
}

TEST_F(WatchedFiles, AreReportedAgainAfterAnException) {
    std::atomic<int> calls{0};
    const FileWatch watch{{mesh_file}, [&] {
                              if (++calls == 1) throw std::bad_alloc{};
                          }};
    EXPECT_TRUE(tests::eventually([&] { return calls == 2; }));
}

}  // namespace
}  // namespace bellwether::node
