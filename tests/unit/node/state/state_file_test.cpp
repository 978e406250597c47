#include "node/state/state_file.hpp"

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/os/read_error.hpp"
#include "node/state/database.hpp"
#include "protocol/peers/quorum.hpp"
#include "tests/support/failing_read.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tests/support/watched_disk.hpp"

namespace bellwether::node {
namespace {

namespace fs = std::filesystem;
using protocol::Durable;
using protocol::ElectionRecord;
using ::testing::HasSubstr;

ElectionRecord voted(const char* name, std::uint64_t term, std::uint16_t node) {
    return {.name = *protocol::ElectionName::parse(name),
            .term = {term},
            .vote = {.node = {node}, .incarnation = {1'700'000'000'000'000U + node}}};
}

Durable record_of(std::vector<ElectionRecord> elections) {
    Durable record;
    record.incarnation = {42};
    record.membership = protocol::single_list({{1}, {2}, {3}});
    record.largest_promise = std::chrono::milliseconds{300};
    record.floor = {7};
    record.elections = std::move(elections);
    return record;
}

class StateFiles : public ::testing::Test {
protected:
    [[nodiscard]] fs::path file() const { return directory_.path() / "state.sqlite3"; }

    void write(const Durable& record) const {
        StateFile state{directory_.path()};
        state.write(record);
    }
    [[nodiscard]] std::optional<Durable> read() const { return StateFile{directory_.path()}.content(); }

    void alter(const std::string& sql) const {
        Database database{file()};
        database.execute(sql);
    }
    void damage_head(std::streamoff at, std::string_view bytes) const {
        std::fstream stream{file(), std::ios::binary | std::ios::in | std::ios::out};
        stream.seekp(at);
        stream << bytes;
    }
    // The head names the first of them.
    void damage_free_pages() const { damage_head(32, {"\0\0\0\1", 4}); }
    [[nodiscard]] std::size_t files_set_aside() const {
        return static_cast<std::size_t>(std::count_if(
            fs::directory_iterator{directory_.path()}, fs::directory_iterator{},
            [](const auto& entry) { return entry.path().string().find(".damaged-") != std::string::npos; }));
    }
    void expect_lost() const {
        EXPECT_FALSE(read().has_value());
        EXPECT_GE(files_set_aside(), 1U);
    }

    tests::TemporaryDirectory directory_;
};

TEST_F(StateFiles, HaveNothingAtFirst) { EXPECT_FALSE(read().has_value()); }

TEST_F(StateFiles, GiveBackWhatWasWritten) {
    Durable record = record_of({voted("default", 8, 2), voted("scheduler", 3, 1)});
    record.new_state = true;
    record.membership.generation = 5;
    record.membership.phase = 1;
    record.membership.lists.push_back({{2}, {3}, {4}});
    write(record);
    EXPECT_EQ(read(), record);
}

// The first release takes any change of the tables for damage, and this one has to open again what that one wrote.
TEST_F(StateFiles, KeepADrainBesideTheTables) {
    Durable record = record_of({voted("default", 8, 2)});
    write(record);
    record.drained = true;
    write(record);
    EXPECT_TRUE(StateFile{directory_.path()}.is_drained());
    EXPECT_EQ(read(), record_of({voted("default", 8, 2)})) << "the tables are as they were";
    damage_head(0, "garbage");
    expect_lost();
    EXPECT_TRUE(StateFile{directory_.path()}.is_drained()) << "an operator's wish outlasts a damaged file";
    write(record_of({}));
    EXPECT_FALSE(StateFile{directory_.path()}.is_drained());
}

TEST_F(StateFiles, KeepNumbersAboveTheSignedRange) {
    Durable record = record_of({});
    record.incarnation = {~std::uint64_t{0}};
    write(record);
    EXPECT_EQ(read(), record);
}

TEST_F(StateFiles, FollowEveryChange) {
    const std::vector<Durable> lives{
        record_of({voted("b", 1, 1), voted("d", 1, 1)}),
        record_of({voted("a", 1, 1), voted("b", 1, 1), voted("c", 2, 2), voted("d", 9, 3)}),
        record_of({voted("c", 2, 2)}), record_of({})};
    for (const Durable& record : lives) {
        write(record);
        EXPECT_EQ(read(), record);
    }
}

TEST_F(StateFiles, FollowEveryChangeWithinALife) {
    const Durable last = record_of({voted("a", 2, 1), voted("c", 2, 2)});
    {
        StateFile state{directory_.path()};
        state.write(record_of({voted("a", 1, 1), voted("b", 1, 1)}));
        state.write(last);
        EXPECT_EQ(state.content(), last);
    }
    EXPECT_EQ(read(), last);
}

// Whoever lengthens a file waits for its length to be on disk as well.
TEST_F(StateFiles, HaveALogThatNoVoteLengthens) {
    const fs::path log = file().string() + "-wal";
    for (std::uint64_t round = 1; round <= 2; ++round) {
        StateFile state{directory_.path()};
        state.write(record_of({voted("default", round, 1)}));
        const auto size = fs::file_size(log);
        for (std::uint64_t term = 10 * round; term < 10 * round + 9; ++term) {
            state.write(record_of({voted("default", term, 2)}));
        }
        EXPECT_EQ(fs::file_size(log), size);
    }
    EXPECT_EQ(read(), record_of({voted("default", 28, 2)}));
}

TEST_F(StateFiles, NeedNoMoreRoomForAllElectionsThatANodeMayHave) {
    const auto size = [&] { return fs::file_size(file()) + fs::file_size(file().string() + "-wal"); };
    StateFile state{directory_.path()};
    Durable record = record_of({});
    state.write(record);
    const auto at_first = size();
    for (std::uint64_t term = 1; term <= 64; ++term) {
        for (ElectionRecord& election : record.elections) election.term = {term << 32U};
        for (int more = 0; more < 16; ++more) {
            std::string name = std::to_string(10'000 + record.elections.size());
            name.resize(protocol::ElectionName::max_size, 'x');
            record.elections.push_back(voted(name.c_str(), 1, 1));
        }
        state.write(record);
    }
    EXPECT_EQ(size(), at_first);
}

TEST_F(StateFiles, AreSetAsideIfARowIsNotWhatWasWritten) {
    write(record_of({voted("default", 8, 2)}));
    alter("UPDATE election SET term = 7");
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfARowIsMissing) {
    write(record_of({voted("default", 8, 2), voted("scheduler", 3, 1)}));
    alter("DELETE FROM election WHERE name = 'scheduler'");
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfTheNodesRowIsMissing) {
    write(record_of({}));
    alter("DELETE FROM node");
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfAnElectionIsOlderThanTheNodesRow) {
    write(record_of({voted("default", 8, 2)}));
    const std::int64_t checksum = Database{file()}.number("SELECT checksum FROM election");
    write(record_of({voted("default", 9, 3)}));
    alter("UPDATE election SET term = 8, vote_node = 2, vote_incarnation = 1700000000000002, checksum = " +
          std::to_string(checksum));
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfTheyHaveTablesAndNoVersion) {
    for (const char* version : {"0", "-7"}) {
        write(record_of({voted("default", 8, 2)}));
        alter("PRAGMA user_version = " + std::string{version});
        expect_lost();
        write(record_of({}));  // And the node goes on.
        EXPECT_EQ(read(), record_of({}));
    }
}

TEST_F(StateFiles, AreSetAsideIfWhatOnlyAWriteWouldReadIsDamaged) {
    write(record_of({voted("default", 8, 2)}));
    alter(
        "PRAGMA journal_mode = DELETE; CREATE TABLE more (x); INSERT INTO more VALUES (zeroblob(20000)); "
        "DROP TABLE more");
    damage_free_pages();
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfTheirHeadSaysThatTheyAreOnlyRead) {
    constexpr std::streamoff versions = 18;  // For who writes, for who reads.
    for (const char* damage : {"\3", "\3\1"}) {
        write(record_of({voted("default", 8, 2)}));
        damage_head(versions, damage);
        expect_lost();
    }
}

TEST_F(StateFiles, ThatThisUserMayNotWriteAreAFailureAndNoDamage) {
    constexpr uid_t other_user = 65534;
    write(record_of({voted("default", 8, 2)}));
    fs::permissions(directory_.path(), fs::perms{0777});
    fs::permissions(file(), fs::perms{0444});
    const pid_t child = ::fork();
    if (child == 0) {
        if (::geteuid() == 0 && ::setuid(other_user) != 0) ::_exit(4);
        try {
            const StateFile state{directory_.path()};
        } catch (const DatabaseError& failure) {
            const std::string sentence = file().string() + ": cannot be written: Permission denied";
            ::_exit(!failure.is_damage() && failure.what() == sentence ? 3 : 2);
        }
        ::_exit(1);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    EXPECT_EQ(WEXITSTATUS(status), 3);
}

TEST_F(StateFiles, AreSetAsideIfATableIsDefinedInAnotherWay) {
    write(record_of({voted("default", 8, 2)}));
    alter(
        "PRAGMA writable_schema = ON; "
        "UPDATE sqlite_master SET sql = replace(sql, 'PRIMARY KEY CHECK', 'PRIMART KEY CHECK') WHERE name = 'node'");
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfThereIsMoreThanTheTables) {
    write(record_of({voted("default", 8, 2)}));
    alter("CREATE TRIGGER other AFTER INSERT ON node BEGIN DELETE FROM election; END");
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfNothingWasWrittenYetAndTheyAreDamaged) {
    alter("PRAGMA journal_mode = WAL");
    damage_free_pages();
    expect_lost();
    write(record_of({}));
    EXPECT_EQ(read(), record_of({}));
}

TEST_F(StateFiles, AreSetAsideIfTheyAreNoDatabase) {
    std::ofstream{file()} << std::string(8192, 'x');
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfAPageIsGarbage) {
    write(record_of({voted("default", 8, 2)}));
    const auto size = fs::file_size(file());
    for (std::uintmax_t page = 4096; page < size; page += 4096) {
        std::fstream stream{file(), std::ios::in | std::ios::out | std::ios::binary};
        stream.seekp(static_cast<std::streamoff>(page));
        stream << std::string(4096, '\xff');
    }
    expect_lost();
}

TEST_F(StateFiles, AreSetAsideIfTheyAreCutShort) {
    write(record_of({voted("default", 8, 2)}));
    fs::resize_file(file(), 6000);
    expect_lost();
}

TEST_F(StateFiles, WorkAgainAfterOneWasSetAside) {
    std::ofstream{file()} << std::string(8192, 'x');
    write(record_of({voted("default", 1, 1)}));
    EXPECT_EQ(read(), record_of({voted("default", 1, 1)}));
}

TEST_F(StateFiles, ThatAreEmptyHaveNothing) {
    const std::ofstream empty{file()};
    EXPECT_FALSE(read().has_value());
    EXPECT_EQ(files_set_aside(), 0U);
}

TEST_F(StateFiles, OfANewerVersionAreRefusedAndLeftAlone) {
    write(record_of({voted("default", 8, 2)}));
    alter("PRAGMA user_version = 2");
    try {
        StateFile state{directory_.path()};
        FAIL() << "was accepted";
    } catch (const std::runtime_error& refusal) {
        EXPECT_THAT(refusal.what(), HasSubstr("was written by a newer version"));
        EXPECT_THAT(refusal.what(), HasSubstr(file().string()));
    }
    EXPECT_EQ(files_set_aside(), 0U);
    alter("PRAGMA user_version = 1");
    EXPECT_TRUE(read().has_value());
}

TEST_F(StateFiles, AreKeptWhicheverReadFails) {
    const Durable record = record_of({voted("default", 8, 2)});
    write(record);
    for (const int error : {EIO, ESTALE}) {
        std::size_t good_reads = 0;
        for (bool has_failed = true; has_failed; ++good_reads) {
            const tests::FailingRead disk{good_reads, error};
            try {
                ASSERT_EQ(read(), record) << "after " << good_reads << " good reads";
            } catch (const DatabaseError& failure) {
                EXPECT_FALSE(failure.is_damage()) << failure.what();
            }
            has_failed = disk.has_failed();
        }
        EXPECT_GT(good_reads, 3U);
    }
    EXPECT_EQ(files_set_aside(), 0U);
}

TEST_F(StateFiles, DoNotTakeAnUnreadableMarkOfADrainForNone) {
    fs::create_symlink("drained", directory_.path() / "drained");
    EXPECT_THROW((void)read(), ReadError);
}

TEST_F(StateFiles, ThatCannotBeMadeAreAFailureAndNoDamage) {
    try {
        StateFile state{directory_.path() / "missing"};
        FAIL() << "was accepted";
    } catch (const DatabaseError& failure) {
        EXPECT_FALSE(failure.is_damage());
        EXPECT_THAT(failure.what(), HasSubstr("missing/state.sqlite3"));
    }
}

// A limit on the size of files is the full disk that a test can have.
TEST_F(StateFiles, OnAFullDiskFailToWrite) {
    const pid_t child = ::fork();
    if (child == 0) {
        std::signal(SIGXFSZ, SIG_IGN);
        StateFile state{directory_.path()};
        state.write(record_of({}));
        const rlimit small{4096, 4096};
        ::setrlimit(RLIMIT_FSIZE, &small);
        try {
            state.write(record_of({voted("default", 1, 1)}));
        } catch (const DatabaseError& failure) {
            ::_exit(failure.is_damage() ? 2 : 3);
        }
        ::_exit(1);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    EXPECT_EQ(WEXITSTATUS(status), 3);
    EXPECT_EQ(read(), record_of({}));
}

// Writes term after term, reporting each that write() returned for, until it is killed.
[[noreturn]] void vote_until_killed(const fs::path& directory, int report) {
    StateFile state{directory};
    for (std::uint64_t term = 1;; ++term) {
        state.write(record_of({voted("default", term, 1)}));
        if (::write(report, &term, sizeof term) != sizeof term) ::_exit(1);
    }
}

TEST_F(StateFiles, KeepWhatWasReportedThroughAKill) {
    std::uint64_t reported = 0;
    for (int round = 0; round < 5; ++round) {
        int ends[2];
        ASSERT_EQ(::pipe(ends), 0);
        const pid_t child = ::fork();
        if (child == 0) vote_until_killed(directory_.path(), ends[1]);
        ::close(ends[1]);
        for (int i = 0; i < 20 + round; ++i) {
            ASSERT_EQ(::read(ends[0], &reported, sizeof reported), ssize_t{sizeof reported});
        }
        ::kill(child, SIGKILL);
        ::waitpid(child, nullptr, 0);
        while (::read(ends[0], &reported, sizeof reported) > 0) {
        }
        ::close(ends[0]);
        const auto found = read();
        ASSERT_TRUE(found.has_value());
        EXPECT_GE(found->elections.at(0).term.value, reported);
        EXPECT_LE(found->elections.at(0).term.value, reported + 1);
        EXPECT_EQ(files_set_aside(), 0U);
    }
}

TEST_F(StateFiles, KeepTheIdentityOfTheMeshAndNoticeADamagedOne) {
    Durable record = record_of({});
    for (const protocol::MeshId mesh : {protocol::MeshId{0x123456}, protocol::MeshId{}, protocol::max_mesh_id}) {
        record.membership.mesh = mesh;
        write(record);
        EXPECT_EQ(StateFile{directory_.path()}.content(), record);
    }
    Database{file()}.execute("PRAGMA application_id = 256");
    EXPECT_FALSE(StateFile{directory_.path()}.content());
}

// Otherwise a power cut could let a node vote twice in a term. With so many writes, the log is also moved into the
// file.
TEST_F(StateFiles, LeaveNothingUnsyncedWhenAWriteReturns) {
    tests::WatchedDisk disk;
    std::uint64_t term = 0;
    for (const char* life : {"of a new file", "after a restart"}) {
        StateFile state{directory_.path()};
        for (int i = 0; i < 150; ++i) {
            const std::size_t before = disk.writes();
            state.write(record_of({voted("default", ++term, 2)}));
            ASSERT_GT(disk.writes(), before);
            ASSERT_THAT(disk.unsynced(), ::testing::IsEmpty()) << "the vote of term " << term << ", " << life;
        }
        state.close();
    }
}

}  // namespace
}  // namespace bellwether::node
