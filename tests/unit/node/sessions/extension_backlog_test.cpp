#include "node/sessions/extension_backlog.hpp"

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

// How many of a thousand extensions in a row reach the connection.
int extensions_passed_by(ExtensionBacklog& backlog, protocol::Duration apart) {
    int passed = 0;
    for (int each = 1; each <= 1000; ++each)
        passed += backlog.holds_back({.clock = protocol::Time{each * apart}}) ? 0 : 1;
    return passed;
}

TEST(AnExtensionBacklog, KeepsOnlyTheNewestForAHolderThatHangs) {
    ExtensionBacklog backlog;
    EXPECT_EQ(backlog.hear(/*may_hang=*/true), std::nullopt);
    EXPECT_EQ(extensions_passed_by(backlog, 50ms), 128);
    EXPECT_EQ(backlog.hear(/*may_hang=*/false), protocol::session::Extended{.clock = protocol::Time{50s}});
    EXPECT_EQ(extensions_passed_by(backlog, 50ms), 128);
}

TEST(AnExtensionBacklog, PassesAllOnWhileTheHolderMayStillSpeak) {
    ExtensionBacklog backlog;
    (void)backlog.hear(/*may_hang=*/true);
    EXPECT_EQ(extensions_passed_by(backlog, 1ms), 1000);
}

TEST(AnExtensionBacklog, PassesAllOnToAHolderThatLosesItsTokenByItsSilence) {
    ExtensionBacklog backlog;
    EXPECT_EQ(extensions_passed_by(backlog, 50ms), 1000);
}

}  // namespace
}  // namespace bellwether::node
