#include "tools/cli/keys/new_secrets.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <string>

#include "node/config/secret.hpp"
#include "tests/support/surroundings.hpp"
#include "tests/support/temporary_directory.hpp"
#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {
namespace {

TEST(NewSecret, IsOneThatTheDaemonTakes) {
    const tests::TemporaryDirectory directory;
    const std::filesystem::path file = directory.path() / std::string{"alpha.secret"};
    const std::string public_key = create_secret(file);
    const auto pair = node::read_key_pair(file, ::geteuid());
    ASSERT_TRUE(pair.has_value()) << pair.error();
    EXPECT_EQ(pair.value().public_key, public_key);
    EXPECT_EQ(std::filesystem::file_size(file), 41U);
}

TEST(NewSecret, HasNothingThatAShellOrATemplateExpands) {
    const tests::TemporaryDirectory directory;
    for (int i = 0; i < 20; ++i) {
        const std::filesystem::path file = directory.path() / std::to_string(i);
        const std::string public_key = create_secret(file);
        const std::string secret = node::read_key_pair(file, ::geteuid()).value().secret.z85();
        EXPECT_EQ((public_key + secret).find_first_of("${`\\"), std::string::npos);
    }
}

TEST(NewSecret, IsANewOneEachTimeAndNeverInThePlaceOfAnother) {
    const tests::TemporaryDirectory directory;
    const std::filesystem::path file = directory.path() / std::string{"alpha.secret"};
    const std::string first = create_secret(file);
    EXPECT_THROW(static_cast<void>(create_secret(file)), Failure);
    std::filesystem::remove(file);
    EXPECT_NE(create_secret(file), first);
}

TEST(NewSecrets, AreGoneIfWhatTheyAreForFails) {
    const tests::TemporaryDirectory directory;
    const std::filesystem::path file = directory.path() / std::string{"alpha.secret"};
    {
        NewSecrets secrets;
        EXPECT_EQ(secrets.create(file).size(), 40U);
        EXPECT_TRUE(std::filesystem::exists(file));
    }
    EXPECT_FALSE(std::filesystem::exists(file));
    {
        NewSecrets secrets;
        EXPECT_EQ(secrets.create(file).size(), 40U);
        secrets.keep();
    }
    EXPECT_TRUE(std::filesystem::exists(file));
}

TEST(NewSecrets, TakeTheDirectoryWithThemThatWasMadeForThem) {
    const tests::TemporaryDirectory directory;
    const std::filesystem::path keys = directory.path() / std::string{"keys"};
    {
        NewSecrets secrets;
        secrets.make_directory(keys);
        EXPECT_EQ(secrets.create(keys / "alpha.secret").size(), 40U);
    }
    EXPECT_FALSE(std::filesystem::exists(keys));
}

TEST(NewSecrets, LeaveAloneWhatWasThereBefore) {
    const tests::TemporaryDirectory directory;
    const std::filesystem::path file = directory.path() / std::string{"alpha.secret"};
    static_cast<void>(create_secret(file));
    {
        NewSecrets secrets;
        EXPECT_THROW(static_cast<void>(secrets.create(file)), Failure);
    }
    EXPECT_TRUE(std::filesystem::exists(file));
}

TEST(ExpectedOwner, IsWhoAsksAndForRootWhoeverOwnsTheFile) {
    const tests::TemporaryDirectory directory;
    const std::filesystem::path file = directory.path() / std::string{"alpha.secret"};
    EXPECT_EQ(expected_owner(file), ::geteuid());
    static_cast<void>(create_secret(file));
    const uid_t other = tests::is_root_for("a secret of another user") ? 65534 : ::geteuid();
    ASSERT_EQ(::chown(file.c_str(), other, static_cast<gid_t>(-1)), 0);
    EXPECT_EQ(expected_owner(file), other);
}

}  // namespace
}  // namespace bellwether::cli
