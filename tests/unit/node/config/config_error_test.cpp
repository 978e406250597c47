#include "node/config/config_error.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace bellwether::node {
namespace {

TEST(ErrorLines, BeginWithFileLineAndColumn) {
    EXPECT_EQ(to_line("mesh.toml", {3, 7, "wrong"}), "mesh.toml:3:7: wrong");
    EXPECT_EQ(to_line("mesh.toml", {0, 0, "cannot be opened"}), "mesh.toml: cannot be opened");
    EXPECT_EQ(to_line("\x1b[2J", {0, 0, "cannot be opened"}), "\\x1b[2J: cannot be opened");
}

TEST(ErrorLines, StandInTheOrderOfTheFile) {
    ConfigErrors errors{{2, 9, "c"}, {2, 1, "a"}, {1, 5, "first"}, {2, 1, "b"}};
    sort_by_place(errors);
    EXPECT_EQ(errors, (ConfigErrors{{1, 5, "first"}, {2, 1, "a"}, {2, 1, "b"}, {2, 9, "c"}}));
}

TEST(Quotes, AreFitForATerminal) {
    EXPECT_EQ(quote("a \"b\" \\"), R"("a \"b\" \\")");
    EXPECT_EQ(quote(std::string_view{"\x1b[2J\n\0\x7f", 7}), R"("\x1b[2J\n\x00\x7f")");
    EXPECT_EQ(quote("münchen"), "\"münchen\"");
    // Some take U+009B for the beginning of an escape sequence.
    EXPECT_EQ(printable("\u009b2J\u00a0"), "\\xc2\\x9b2J\u00a0");
    EXPECT_EQ(printable_lines("a\tb\n\x1b[2J\n"), "a\tb\n\\x1b[2J\n");
}

TEST(Quotes, ShowWhatReordersALine) {
    const std::string reverse{'\xe2', '\x80', '\xae'};
    EXPECT_EQ(quote("a" + reverse + "b"), R"("a\u{202e}b")");
    EXPECT_EQ(printable_lines("\u061c\n\ufeff"), "\\u{061c}\n\\u{feff}");
    EXPECT_EQ(printable("\u200d\u2027\u202f\xe2\x80"), "\u200d\u2027\u202f\xe2\x80");
    EXPECT_EQ(without_controls(reverse + "\t"), reverse + "\\x09");
}

TEST(Quotes, OfALongTextAreCutBetweenCharacters) {
    EXPECT_EQ(quote(std::string(80, 'x')), "\"" + std::string(80, 'x') + "\"");
    EXPECT_EQ(quote(std::string(81, 'x')), "\"" + std::string(80, 'x') + "...\"");
    EXPECT_EQ(quote(std::string(79, 'x') + "üü"), "\"" + std::string(79, 'x') + "...\"");
}

constexpr std::array<std::string_view, 4> known_keys{"heartbeat", "lease", "campaign_timeout", "id"};

TEST(EditDistance, CountsLettersTypedLeftOutReplacedAndSwapped) {
    EXPECT_EQ(edit_distance("lease", "lease"), 0U);
    EXPECT_EQ(edit_distance("lease", "leasee"), 1U);
    EXPECT_EQ(edit_distance("lease", "ease"), 1U);
    EXPECT_EQ(edit_distance("lease", "leale"), 1U);
    EXPECT_EQ(edit_distance("lease", "laese"), 1U);
    EXPECT_EQ(edit_distance("", "lease"), 5U);
    EXPECT_EQ(edit_distance("kitten", "sitting"), 3U);
}

TEST(Suggestion, IsTheNearestWordThatASlipExplains) {
    EXPECT_EQ(nearest("hartbeat", known_keys), "heartbeat");
    EXPECT_EQ(nearest("campain_timout", known_keys), "campaign_timeout");
    EXPECT_EQ(nearest("di", known_keys), "id");
    EXPECT_EQ(nearest("colour", known_keys), std::nullopt);
    EXPECT_EQ(nearest(std::string(100'000, 'x'), known_keys), std::nullopt);
    EXPECT_EQ(nearest("lease", {}), std::nullopt);
}

TEST(Suggestion, ListsWhatIsKnownIfNothingIsNear) {
    EXPECT_EQ(suggestion("laese", known_keys), R"(did you mean "lease"?)");
    EXPECT_EQ(suggestion("colour", known_keys), "known: heartbeat, lease, campaign_timeout, id");
}

}  // namespace
}  // namespace bellwether::node
