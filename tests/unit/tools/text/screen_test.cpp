#include "tools/cli/text/screen.hpp"

#include <gtest/gtest.h>

#include "protocol/base/wording.hpp"

namespace bellwether::cli {
namespace {

TEST(AScreen, ShowsControlCharactersAsText) {
    EXPECT_EQ(Screen{}.show("a\x1b[31mb"), "a\\x1b[31mb");
    EXPECT_EQ(wrapped("a\n- b", 0, 2), "a\\n- b");
}

TEST(AScreen, PaintsOnlyIfItHasColours) {
    EXPECT_EQ((Screen{.has_colours = true}.show("a", Colour::bad)), "\x1b[1;31ma\x1b[0m");
    EXPECT_EQ(Screen{}.show("a", Colour::bad), "a");
}

TEST(Wrapping, BreaksBetweenWords) {
    EXPECT_EQ(wrapped("one two three", 0, 2), "one two three");
    EXPECT_EQ(wrapped("one two three", 7, 2), "one two\n  three");
    EXPECT_EQ(wrapped("one abcdefghij", 7, 1), "one\n abc..ij");
}

TEST(Shortening, KeepsBothEnds) {
    EXPECT_EQ(shortened("abcdefgh", 8), "abcdefgh");
    EXPECT_EQ(shortened("abcdefgh", 7), "abc..gh");
    EXPECT_EQ(shortened("äöüäöüäö", 6), "äö..äö");
    EXPECT_EQ(shortened("abc", 1), "a");
}

TEST(Words, AreJoinedAndCounted) {
    EXPECT_EQ(protocol::joined({"a"}), "a");
    EXPECT_EQ(protocol::joined({"a", "b"}), "a and b");
    EXPECT_EQ(protocol::joined({"a", "b", "c"}), "a, b and c");
    EXPECT_EQ(protocol::joined({"a", "b", "c", "d", "e"}), "a, b and 3 more");
    EXPECT_EQ(protocol::amount(1, "host") + ", " + protocol::amount(2, "host"), "1 host, 2 hosts");
    EXPECT_EQ(protocol::text(std::chrono::milliseconds{3'200}), "3.2 s");
}

}  // namespace
}  // namespace bellwether::cli
