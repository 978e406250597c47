#include "tools/cli/text/table.hpp"

#include <gtest/gtest.h>

namespace bellwether::cli {
namespace {

TEST(Table, ColumnsAreAsWideAsTheirWidestCell) {
    EXPECT_EQ(table({{"NODE", "ROLE"}, {"alpha", "leader"}, {"b", ""}}),
              "NODE   ROLE\n"
              "alpha  leader\n"
              "b\n");
}

TEST(Table, RowsMayBeShort) { EXPECT_EQ(table({{"a"}, {"b", "c"}}), "a\nb  c\n"); }

TEST(Table, CountsCharactersNotBytes) { EXPECT_EQ(table({{"µ", "x"}, {"ab", "y"}}), "µ   x\nab  y\n"); }

TEST(Table, OfNothingIsNothing) { EXPECT_EQ(table({}), ""); }

TEST(Table, FitsTheScreen) {
    EXPECT_EQ(table({{"a-very-long-name", "x", "no process stands"}}, {.width = 24}),
              "a-ve..ame  x  no process\n"
              "              stands\n");
}

TEST(Table, KeepsAColumnWhole) {
    Cell time{"2026-03-01 03:12"};
    time.is_whole = true;
    EXPECT_EQ(table({{time, "a-long-name", "x"}}, {.width = 28}), "2026-03-01 03:12  a-l..me  x\n");
}

TEST(Table, ColoursHaveNoWidth) {
    EXPECT_EQ(table({{{"a", Colour::good}, "b"}, {"cc", "d"}}, {.has_colours = true}), "\x1b[32ma\x1b[0m   b\ncc  d\n");
}

}  // namespace
}  // namespace bellwether::cli
