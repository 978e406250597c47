#include "node/reload/reload.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <poll.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/advice.hpp"
#include "protocol/local/local_codec.hpp"
#include "tests/support/mesh_file.hpp"
#include "tests/support/mesh_keys.hpp"
#include "tests/support/no_new_threads.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tests/support/workers_files.hpp"

namespace bellwether::node {
namespace {

using protocol::ControlReply;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;
using tests::Keys;
using tests::new_keys;

class AReload : public ::testing::Test {
protected:
    AReload() {
        give(keys[0]);
        write(file_with({keys[0].public_key}));
    }

    void write(const std::string& text) const { std::ofstream{file} << text; }
    void give(const Keys& pair) const { tests::write_secret(directory.path() / "keys", "alpha", pair); }

    // Encrypted; the keys of alpha are these.
    [[nodiscard]] std::string file_with(const std::vector<std::string>& listed_keys) const {
        std::string text{mesh_file::three_nodes};
        std::string list;
        for (const std::string& key : listed_keys) list += '"' + key + "\", ";
        text = mesh_file::replaced(text, "id = 1", "id = 1\npublic_key = [" + list + "]");
        text = mesh_file::replaced(text, "id = 2", "id = 2\npublic_key = \"" + keys[1].public_key + "\"");
        text = mesh_file::replaced(text, "id = 3", "id = 3\npublic_key = \"" + keys[2].public_key + "\"");
        return text + "[security]\nmode = \"enforce\"\n";
    }

    [[nodiscard]] Reload started() const {
        const Config config = mesh_file::good(load(file));
        return {config, {.name = "alpha"}, config.security.mode == SecurityMode::off ? "" : keys[0].public_key};
    }

    // What became of the next reading.
    ControlReply outcome(Reload& reload) {
        EXPECT_TRUE(reload.ask(Asking{.caller = 7, .request = 8}));
        pollfd bell{.fd = reload.event_fd(), .events = POLLIN, .revents = 0};
        EXPECT_EQ(::poll(&bell, 1, 900'000), 1);  // Under ThreadSanitizer, 10,000 errors may take minutes.
        std::optional<ControlReply> reply;
        reload.take({.apply =
                         [&](const NewSettings& settings) {
                             applied = settings.config;
                             if (settings.own == nullptr) return;
                             listed = settings.self.public_keys;
                             own = settings.own->public_key;
                         },
                     .restart_order = [] { return std::vector<std::string>{"charlie", "bravo", "alpha"}; },
                     .answer =
                         [&](std::uint64_t caller, const ControlReply& answer) {
                             EXPECT_EQ(caller, 7U);
                             reply = answer;
                         }});
        return reply.value_or(ControlReply{});
    }

    tests::TemporaryDirectory directory;
    std::filesystem::path file = directory.path() / "mesh.toml";
    std::vector<Keys> keys{new_keys(), new_keys(), new_keys()};
    std::optional<Config> applied;
    std::optional<std::vector<std::string>> listed;  // The keys of alpha that were applied.
    std::string own;                                 // Without encryption empty.
};

TEST_F(AReload, OfAnUnchangedFileSaysSo) {
    Reload reload = started();
    const ControlReply reply = outcome(reload);
    EXPECT_TRUE(reply.done);
    EXPECT_EQ(reply.id, 8U);
    EXPECT_EQ(reply.text, "nothing has changed in " + file.string());
    EXPECT_EQ(own, keys[0].public_key);
}

TEST_F(AReload, IsRefusedWhileNoThreadCanStart) {
    Reload reload = started();
    {
        const tests::NoNewThreads none;
        EXPECT_THAT(outcome(reload).text, HasSubstr("cannot be read now"));
    }
    EXPECT_EQ(outcome(reload).text, "nothing has changed in " + file.string());
}

TEST_F(AReload, DoesNotWaitForAPipe) {
    Reload reload = started();
    std::filesystem::remove(file);
    ASSERT_EQ(::mkfifo(file.c_str(), 0600), 0);
    EXPECT_THAT(outcome(reload).text, HasSubstr("is not a regular file"));
}

TEST_F(AReload, TakesTheKeysAndTheSecretOfTheFile) {
    Reload reload = started();
    const Keys newer = new_keys();
    write(file_with({newer.public_key, keys[0].public_key}));
    EXPECT_EQ(outcome(reload).text, "the public keys of alpha have changed");
    EXPECT_EQ(listed->front(), newer.public_key);
    EXPECT_EQ(own, keys[0].public_key);
    give(newer);
    EXPECT_EQ(outcome(reload).text, "this node has a new secret key");
    EXPECT_EQ(own, newer.public_key);
    write(file_with({newer.public_key}));
    EXPECT_EQ(outcome(reload).text, "the public keys of alpha have changed");
    EXPECT_EQ(listed->size(), 1U);
}

TEST_F(AReload, PrintsTheWarningsOfTheFileBeforeItAdvisesARestart) {
    Reload reload = started();
    write(file_with({keys[0].public_key}) + "[elections.mailer]\nrequired = true\n");
    const auto reply = outcome(reload);
    EXPECT_TRUE(reply.done);
    EXPECT_THAT(reply.text,
                testing::ContainsRegex("after a restart: .*\nwarning: .*candidate = \"session\".*\n.*in this order"));
}

TEST_F(AReload, AppliesWhatItCanAndNamesWhatNeedsARestart) {
    Reload reload = started();
    write(mesh_file::replaced(file_with({keys[0].public_key}), "priority = 30", "priority = 29") +
          "[elections.jobs]\ncandidate = \"session\"\npreempt = false\n[timing]\nlease = \"400ms\"\n");
    EXPECT_EQ(outcome(reload).text,
              "in effect now: elections.jobs, node.priority of alpha\n"
              "in effect after a restart: timing.lease\n" +
                  protocol::drain_and_restart_in_turn() + ", in this order: charlie, bravo, alpha");
    EXPECT_EQ(applied->find("alpha")->priority.value, 29);
    EXPECT_FALSE(applied->elections.at(*protocol::ElectionName::parse("jobs")).preempt);
    EXPECT_EQ(applied->params.lease, protocol::Params{}.lease);
    EXPECT_EQ(reload.waiting_for_restart(), std::vector<std::string>{"timing.lease"});
    write(file_with({keys[0].public_key}));
    EXPECT_EQ(outcome(reload).text, "in effect now: elections.jobs, node.priority of alpha");
    EXPECT_TRUE(reload.waiting_for_restart().empty());
}

// The loop logs and sends them, and a client takes no text above 4 KiB.
TEST_F(AReload, TellsTheFirstOfManyErrorsAndTheirNumber) {
    Reload reload = started();
    std::string text = file_with({keys[0].public_key});
    for (int i = 0; i < 10'000; ++i) text = "colour" + std::to_string(i) + " = 1\n" + std::move(text);
    write(text);
    const ControlReply reply = outcome(reload);
    EXPECT_THAT(reply.text, HasSubstr("colour9999"));
    EXPECT_THAT(reply.text, EndsWith(" more"));
    EXPECT_TRUE(protocol::decode_reply(protocol::encode_reply(reply)));
}

TEST_F(AReload, TellsTheFirstOfManyDifferencesAndTheirNumber) {
    Reload reload = started();
    std::string text = file_with({keys[0].public_key});
    for (int i = 0; i < 60; ++i) text += "[elections." + std::string(50, 'e') + std::to_string(i) + "]\n";
    write(text);
    const ControlReply reply = outcome(reload);
    EXPECT_TRUE(reply.done);
    EXPECT_THAT(reply.text, HasSubstr(", and 40 more\n"));
    EXPECT_TRUE(protocol::decode_reply(protocol::encode_reply(reply)));
}

TEST_F(AReload, OfAFileWithErrorsChangesNothingAndTellsThemAll) {
    Reload reload = started();
    write("colour = 1\n" + mesh_file::replaced(file_with({keys[0].public_key}), "id = 2", "id = 1"));
    const ControlReply reply = outcome(reload);
    EXPECT_FALSE(reply.done);
    EXPECT_EQ(reply.reason, "bad_config");
    EXPECT_THAT(reply.text, HasSubstr(file.string() + ":1:1: "));
    EXPECT_THAT(reply.text, HasSubstr("\n" + file.string() + ":"));
    std::filesystem::remove(file);
    EXPECT_THAT(outcome(reload).text, HasSubstr("cannot be opened"));
    EXPECT_FALSE(listed);
}

TEST_F(AReload, WithASecretThatIsNoneOfTheListedChangesNothing) {
    Reload reload = started();
    write(file_with({new_keys().public_key}));
    EXPECT_THAT(outcome(reload).text, HasSubstr("which is no public_key of alpha"));
    write(mesh_file::replaced(file_with({keys[0].public_key}), "\"alpha\"", "\"zulu\""));
    EXPECT_THAT(outcome(reload).text, HasSubstr("has no node alpha any more"));
    write(mesh_file::replaced(file_with({keys[0].public_key}), "id = 1", "id = 9"));
    EXPECT_THAT(outcome(reload).text, HasSubstr("alpha has the id 1 now, and 9 in the file"));
    EXPECT_FALSE(listed);
}

// By its own mode it needs none of them; by the one that runs, they would be taken away.
TEST_F(AReload, OfAFileThatIsOffAndLacksAKeyDoesNotCutThatNodeOff) {
    Reload reload = started();
    const std::string text = mesh_file::replaced(file_with({keys[0].public_key}), "\"enforce\"", "\"off\"");
    write(mesh_file::replaced(text, "public_key = \"" + keys[1].public_key + "\"", ""));
    const ControlReply reply = outcome(reload);
    EXPECT_FALSE(reply.done);
    EXPECT_EQ(reply.text, file.string() +
                              ": bravo has no public_key, and this daemon runs with security.mode = \"enforce\": keep "
                              "its key in the file until all daemons run without encryption");
    EXPECT_FALSE(listed);
    write(text);
    EXPECT_THAT(outcome(reload).text, StartsWith("in effect after a restart: security.mode\n"));
}

// It is heard, and hears, until the mesh has removed it.
TEST_F(AReload, OfAVoterThatIsGoneKeepsItWhileItVotes) {
    Reload reload = started();
    const std::string text = file_with({keys[0].public_key});
    const std::size_t charlie = text.rfind("[[node]]");
    write(text.substr(0, charlie) + text.substr(text.find("[security]")));
    EXPECT_THAT(outcome(reload).text,
                testing::MatchesRegex(
                    "in effect now: node charlie is gone\n"
                    "the voters become alpha, bravo, one after the other: `bellwether status` shows how far that is\n"
                    "warning: [^\n]*: two voters: [^\n]*"));
    EXPECT_EQ(applied->nodes.size(), 2U);
    ASSERT_EQ(applied->departing.size(), 1U);
    EXPECT_EQ(applied->departing.front().public_keys, std::vector{keys[2].public_key});
    EXPECT_FALSE(applied->departing.front().is_voter());
    EXPECT_EQ(outcome(reload).text, "nothing has changed in " + file.string());
    EXPECT_TRUE(reload.note_voters({{1}, {2}}));
    EXPECT_TRUE(reload.config().departing.empty());
    EXPECT_EQ(reload.name_of({3}), "charlie");
}

TEST_F(AReload, ClosesThePortForWorkersOfAnObserverWhenItVotesNoMore) {
    write(mesh_file::replaced(mesh_file::with_workers(), "id = 1", "id = 1\nrole = 'observer'"));
    Reload reload = started();
    (void)reload.note_voters({{1}, {2}, {3}});
    EXPECT_TRUE(reload.note_voters({{2}, {3}}));
    EXPECT_FALSE(reload.note_voters({{2}}));
}

TEST_F(AReload, RefusesAFileThatWouldCutTheMeshFromItself) {
    Reload reload = started();
    const std::string text = file_with({keys[0].public_key});
    const std::size_t bravo = text.find("[[node]]", text.find("alpha"));
    write(text.substr(0, bravo) + text.substr(text.find("[security]")));
    const ControlReply reply = outcome(reload);
    EXPECT_FALSE(reply.done);
    EXPECT_TRUE(reply.text.starts_with(file.string() + ": the file drops ")) << reply.text;
    EXPECT_FALSE(applied);
}

TEST_F(AReload, WithoutEncryptionHasNoKeysToChange) {
    write(std::string{mesh_file::three_nodes});
    Reload reload = started();
    write(mesh_file::replaced(mesh_file::three_nodes, "priority = 30", "priority = 29"));
    EXPECT_EQ(outcome(reload).text, "in effect now: node.priority of alpha");
    EXPECT_FALSE(listed);
}

TEST_F(AReload, ServesAllThatWaitAndNotMoreThanALimit) {
    Reload reload = started();
    int asked = 0;
    while (reload.ask(Asking{.caller = 7, .request = 8})) ASSERT_LT(++asked, 1000);
    int answered = 0;
    while (answered < asked) {
        pollfd bell{.fd = reload.event_fd(), .events = POLLIN, .revents = 0};
        ASSERT_EQ(::poll(&bell, 1, 20'000), 1);
        reload.take({.apply = [](const NewSettings&) {},
                     .restart_order = {},
                     .answer = [&](std::uint64_t, const ControlReply&) { ++answered; }});
    }
    EXPECT_EQ(answered, asked);
}

}  // namespace
}  // namespace bellwether::node
