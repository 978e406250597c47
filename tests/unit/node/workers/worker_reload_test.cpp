#include "node/workers/worker_reload.hpp"

#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/base/advice.hpp"
#include "tests/support/mesh_keys.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tests/support/workers_files.hpp"

namespace bellwether::node {
namespace {

using ::testing::HasSubstr;

class AWorkerReload : public ::testing::Test {
protected:
    AWorkerReload() {
        std::filesystem::create_directory(folder.path() / "keys");
        tests::write_secret(folder.path() / "keys", "workers", key);
        std::ofstream{file} << mesh_file::of_workers();
        reload.emplace(load(file).value(), key.public_key);
    }

    protocol::ControlReply reply_after(const std::string& text) {
        std::ofstream{file} << text;
        std::optional<protocol::ControlReply> reply;
        EXPECT_TRUE(reload->ask(Asking{1, 2}));
        EXPECT_TRUE(tests::eventually([&] {
            reload->take({.apply = [&](const KeyPair& own) { applied_key = own.public_key; },
                          .answer = [&](std::uint64_t, const protocol::ControlReply& answer) { reply = answer; }});
            return reply.has_value();
        }));
        return reply.value_or(protocol::ControlReply{});
    }

    tests::TemporaryDirectory folder;
    std::filesystem::path file = folder.path() / "workers.toml";
    tests::Keys key = tests::new_keys();
    std::optional<WorkerReload> reload;
    std::string applied_key;
};

TEST_F(AWorkerReload, TakesVotersKeyAndCheckAndNamesWhatNeedsARestart) {
    EXPECT_EQ(reply_after(mesh_file::of_workers()).text, "nothing has changed in " + file.string());
    const tests::Keys next = tests::new_keys();
    tests::write_secret(folder.path() / "keys", "workers", next);
    const std::string more =
        "[[voter]]\nname = \"c\"\nid = 3\nworkers = \"tcp://c:7103\"\npublic_key = " + mesh_file::key_of('c') +
        "\n[health]\ncommand = \"true\"\n[local]\nwatch = \"everybody\"\n";
    EXPECT_EQ(reply_after(mesh_file::of_workers(more)).text,
              "this worker dials the voters of the new file\nthis worker has a new secret key\n"
              "in effect now: health.command\nin effect after a restart: local.watch\n" +
                  protocol::drain_and_restart());
    EXPECT_EQ(applied_key, next.public_key);
    EXPECT_EQ(reload->running().nodes.size(), 3U);
    EXPECT_EQ(reload->running().local.watch, Watchers::group);
}

TEST_F(AWorkerReload, ChangesNothingAfterAMistake) {
    EXPECT_THAT(reply_after(mesh_file::of_workers("colour = 1\n")).text, HasSubstr("workers.toml:12"));
    EXPECT_THAT(reply_after(mesh_file::with_workers()).text, HasSubstr("this daemon is a worker"));
    std::filesystem::remove(folder.path() / "keys/workers.secret");
    const protocol::ControlReply reply = reply_after(mesh_file::of_workers());
    EXPECT_FALSE(reply.done);
    EXPECT_THAT(reply.text, HasSubstr("workers.secret"));
    EXPECT_EQ(applied_key, "");
}

TEST_F(AWorkerReload, TellsTheFirstTwentyMistakesAndTheNumberOfTheOthers) {
    std::string mistakes;
    for (int i = 10; i < 35; ++i) mistakes += "colour" + std::to_string(i) + " = 1\n";
    const std::string text = reply_after(mistakes + mesh_file::of_workers()).text;
    EXPECT_THAT(text, HasSubstr("colour29"));
    EXPECT_THAT(text, ::testing::EndsWith("\nand 5 more"));
}

}  // namespace
}  // namespace bellwether::node
