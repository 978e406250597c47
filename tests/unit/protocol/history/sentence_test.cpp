#include "protocol/history/sentence.hpp"

#include <gtest/gtest.h>

#include <set>

namespace bellwether::protocol {
namespace {

using namespace std::chrono_literals;

Change from_alpha_to_bravo(Cause cause) { return {.leader = "bravo", .previous = "alpha", .cause = cause}; }

TEST(TheSentence, SaysWhoFollowedWhomHowLongThatTookAndWhy) {
    Change change = from_alpha_to_bravo(Cause::crashed);
    change.gap = 281ms;
    const Circumstances circumstances{.previous = {"alpha", Cause::crashed}};
    EXPECT_EQ(sentence(change, circumstances),
              "bravo took over from alpha after 281 ms without a leader: the daemon of alpha was killed or crashed, "
              "while its host stayed up");
    change.cause = Cause::transfer;
    EXPECT_EQ(sentence(change, {}),
              "bravo took over from alpha after 281 ms: a person or a script asked for this transfer");
    change.leader = "alpha";
    EXPECT_TRUE(sentence(change, {}).starts_with("alpha leads again after 281 ms: "));
    change.leader = "";
    change.gap.reset();
    EXPECT_TRUE(sentence(change, {.self = "charlie"}).starts_with("charlie knows no leader: "));
    change.gap = 40ms;
    EXPECT_EQ(sentence(change, {.self = "charlie", .is_being_elected = true}),
              "charlie has known no leader for 40 ms: a person or a script asked for this transfer; "
              "the next leader is being elected");
}

TEST(TheSentence, GivesItsWholeCauseBackAfterEachOpening) {
    const Circumstances circumstances{.self = "charlie", .previous = {"alpha", Cause::disk_failed, 2s, "no space"}};
    Change change = from_alpha_to_bravo(Cause::disk_failed);
    change.gap = 90min;
    change.process_gap = 91min;
    change.previous_term = {4};
    for (const char* leader : {"alpha", "bravo", ""}) {
        for (const Term term : {Term{4}, Term{5}}) {
            change.leader = leader;
            change.term = term;
            EXPECT_EQ(cause_in_sentence(sentence(change, circumstances)),
                      "the daemon of alpha could not write to its disk (no space)");
        }
    }
    EXPECT_EQ(cause_in_sentence("alpha leads"), "");
}

TEST(TheSentence, DiffersForEachCause) {
    std::set<std::string> all;
    for (std::uint8_t code = 0; code < cause_count; ++code) {
        const auto cause = static_cast<Cause>(code);
        all.insert(sentence(from_alpha_to_bravo(cause), {.previous = {"alpha", cause, 2s, "no space"},
                                                         .lost = {{"charlie", Cause::unknown, {}, ""}}}));
    }
    EXPECT_EQ(all.size(), cause_count);
}

TEST(TheSentence, SaysOfEachLostVoterWhatBecameOfIt) {
    Change change = from_alpha_to_bravo(Cause::cut_off);
    EXPECT_EQ(sentence(change, {.lost = {{"bravo"}, {"charlie"}, {"delta"}}}),
              "bravo took over from alpha: alpha was cut off from bravo, charlie and delta, and all of them stayed up");
    change.cause = Cause::no_majority;
    EXPECT_EQ(
        sentence(change, {.lost = {{"bravo", Cause::silent}, {"charlie"}}}),
        "bravo took over from alpha: alpha lost its majority, because bravo fell silent and alpha was cut off from "
        "charlie");
}

TEST(TheSentence, NamesTheHostsThatWereNotFit) {
    Change change = from_alpha_to_bravo(Cause::preempted);
    EXPECT_TRUE(sentence(change, {.unfit = {"bravo", "charlie"}})
                    .ends_with("; the health checks of bravo and charlie failed, so it took longer"));
    change.leader = "";
    EXPECT_TRUE(sentence(change, {.unfit = {"bravo"}}).ends_with("; the health check of bravo failed"));
}

TEST(OnlyWhatWasWanted, IsPlanned) {
    EXPECT_TRUE(is_planned(Cause::drain));
    EXPECT_FALSE(is_planned(Cause::health));
    EXPECT_FALSE(is_planned(Cause::ended));
}

TEST(TheSentence, TellsACrashFromACleanStop) {
    Change change = from_alpha_to_bravo(Cause::session_ended);
    EXPECT_TRUE(is_clean(change));
    change.process_died = true;
    EXPECT_FALSE(is_clean(change));
    EXPECT_TRUE(sentence(change, {}).ends_with("the process that led through alpha has died without resigning"));
}

}  // namespace
}  // namespace bellwether::protocol
