#include "protocol/host/attendance.hpp"

#include <gtest/gtest.h>

namespace bellwether::protocol {
namespace {

constexpr Instance attendant{{2}, {20}};
constexpr Instance charlie{{3}, {30}};

TEST(Attendance, APeerWasThereIfItWasHeardBeforeAndEchoesWhatWasSentAfter) {
    Attendance all;
    all.hear(attendant, {}, {100});
    EXPECT_FALSE(all.has(attendant, {100}));
    all.hear(attendant, {100}, {150});
    EXPECT_FALSE(all.has(attendant, {100})) << "it may have gone since it was sent this";
    all.hear(attendant, {101}, {150});
    EXPECT_TRUE(all.has(attendant, {100}));
    EXPECT_FALSE(all.has(attendant, {99})) << "it may have come later";
}

TEST(Attendance, AnotherLifeIsAnotherStay) {
    Attendance all;
    all.hear(attendant, {}, {100});
    all.hear({attendant.node, {21}}, {150}, {160});
    EXPECT_FALSE(all.has(attendant.node, {100}));
    all.hear({attendant.node, {21}}, {170}, {180});
    EXPECT_TRUE(all.has(attendant.node, {160}));
    EXPECT_FALSE(all.has(attendant, {160}));
}

TEST(Attendance, FindsTheMomentAtWhichAllWereThere) {
    Attendance all;
    all.hear(attendant, {}, {100});
    all.hear(charlie, {}, {200});
    const auto both = [&](Sent moment) { return all.has(attendant, moment) && all.has(charlie, moment); };
    all.hear(attendant, {150}, {210});
    all.hear(charlie, {210}, {220});
    EXPECT_EQ(all.find({}, both), std::nullopt) << "bravo may have gone before charlie came";
    all.hear(attendant, {205}, {230});
    EXPECT_EQ(all.find({}, both), Sent{200});
    EXPECT_EQ(all.find({203}, both), Sent{203});
    EXPECT_EQ(all.find({205}, both), std::nullopt);
}

}  // namespace
}  // namespace bellwether::protocol
