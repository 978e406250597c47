#include "protocol/messages/lock_call.hpp"

#include <gtest/gtest.h>

#include <string>

namespace bellwether::protocol {
namespace {

TEST(LockCalls, ReadAsTheyAreWritten) {
    for (const char* words : {"", "endless", "inside=a:1", "endless inside=Stock_1:1001 blocks=ledger:2003"})
        EXPECT_EQ(text(parse_lock_call(words).value()), words);
    EXPECT_EQ(parse_lock_call(" blocks=a:1  endless "), parse_lock_call("endless blocks=a:1"));
}

TEST(LockCalls, RefuseAWordThatIsNotKnownOrNotWhole) {
    for (const char* words : {"endles", "blocks=a", "blocks=a:", "blocks=:1", "blocks=a:-1", "inside=a:1,inside=b:2"})
        EXPECT_EQ(parse_lock_call(words), std::nullopt) << words;
}

TEST(LockCalls, NameAtMost32Locks) {
    std::string words;
    for (int count = 0; count < 32; ++count) words += " inside=a:1";
    EXPECT_EQ(parse_lock_call(words).value().around.size(), 32U);
    EXPECT_EQ(parse_lock_call(words + " blocks=b:1"), std::nullopt);
}

}  // namespace
}  // namespace bellwether::protocol
