#include "node/config/help_text.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

TEST(FittedHelp, KeepsADescriptionInItsColumn) {
    EXPECT_EQ(fitted_help("  --wait DURATION             Give up if this host does not lead within this time at all\n"),
              "  --wait DURATION             Give up if this host does not lead within this\n"
              "                              time at all\n");
}

TEST(FittedHelp, BreaksAnExampleSoThatAShellReadsItAsBefore) {
    EXPECT_EQ(fitted_help("Examples:\n  bellwether watch --election scheduler --exec 'logger a new leader has been "
                          "elected' --count 3\n"),
              "Examples:\n  bellwether watch --election scheduler --exec \\\n"
              "      'logger a new leader has been elected' --count 3\n");
}

TEST(FittedHelp, LeavesAWordThatIsTooLong) {
    const std::string line = std::string(90, 'x') + '\n';
    EXPECT_EQ(fitted_help(line), line);
}

}  // namespace
}  // namespace bellwether::node
