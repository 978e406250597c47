// In virtual time.
#include "node/mesh/attempts.hpp"

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

constexpr Pace pace_of_tests{
    .connect = 300ms, .handshake = 2s, .while_away = {20ms, 200ms}, .while_refused = {100ms, 4s}};
constexpr std::uint16_t dialed_port = 7101;

class AttemptsOfAConnection : public ::testing::Test {
protected:
    using Cause = Failure::Cause;

    void begin(const std::vector<std::string>& hosts, std::vector<Way> ways = {Way{"key"}}) {
        attempts = Attempts{now, std::move(ways), pace_of_tests, 1};
        attempts.take_addresses(now, hosts, dialed_port);
    }
    // Waits for the next attempt if there is none.
    Attempts::Outcome report(Report what, protocol::Duration after = {}) {
        if (!attempts.present()) wait();
        now += after;
        return attempts.hear(now, attempts.present()->number, what);
    }
    protocol::Duration wait() {
        const protocol::Time before = std::exchange(now, attempts.deadline());
        attempts.keep_deadline(now);
        return now - before;
    }
    [[nodiscard]] std::string dialed() const {
        const auto& present = attempts.present();
        return present ? present->address.host + " " + present->way.server_key + (present->is_probe ? "?" : "") : "";
    }
    [[nodiscard]] Cause cause() const { return attempts.failure().value().cause; }

    protocol::Time now{1h};
    Attempts attempts{now, {}, pace_of_tests, 1};
};

TEST_F(AttemptsOfAConnection, TryEachWayAtEachAddressThatAnswersAndThenPause) {
    begin({"a", "b", "c"}, {Way{"new"}, Way{"old"}});
    EXPECT_EQ(dialed(), "a new");
    EXPECT_FALSE(report(Report::closed).of_address);
    EXPECT_EQ(dialed(), "a old");
    EXPECT_EQ(report(Report::closed).of_address.value().attempt.address.host, "a");
    EXPECT_EQ(dialed(), "b new");
    report(Report::not_connected);
    EXPECT_EQ(dialed(), "c new");
    report(Report::not_connected);
    EXPECT_EQ(dialed(), "");
    wait();
    EXPECT_EQ(dialed(), "a new");
}

TEST_F(AttemptsOfAConnection, BeginWithTheAddressAndTheWayThatWorkedLast) {
    begin({"a", "b"}, {Way{"new"}, Way{"old"}});
    for (const Report each : {Report::not_connected, Report::closed, Report::shook_hands}) report(each);
    EXPECT_EQ(attempts.deadline(), protocol::never);
    EXPECT_FALSE(attempts.failure());
    report(Report::closed, 1h);
    EXPECT_LE(wait(), 20ms);
    EXPECT_EQ(dialed(), "b old");
}

TEST_F(AttemptsOfAConnection, AskAPeerThatHangsUpForItsMode) {
    for (const auto& [answer, expected] : std::map<Report, Cause>{{Report::same_mode, Cause::wrong_key},
                                                                  {Report::other_mode, Cause::other_mode},
                                                                  {Report::closed, Cause::no_protocol},
                                                                  {Report::not_connected, Cause::unreachable}}) {
        begin({"a"});
        EXPECT_FALSE(report(Report::hung_up).has_failed_handshake);
        EXPECT_EQ(dialed(), "a key?");
        report(answer);
        EXPECT_EQ(cause(), expected);
    }
}

TEST_F(AttemptsOfAConnection, RememberTheFailureThatTellsMostUntilItsAddressFailsOtherwise) {
    begin({"a", "b"}, {Way{"new"}, Way{}});
    for (const Report each : {Report::key_refused, Report::other_mode, Report::not_connected}) report(each);
    EXPECT_EQ(cause(), Cause::key_refused);
    EXPECT_EQ(attempts.failure()->attempt.address.host, "a");
    report(Report::not_connected);
    EXPECT_EQ(cause(), Cause::unreachable);
}

TEST_F(AttemptsOfAConnection, HaveNoAnswerIfTheyLastAndSometimesFailAtOnce) {
    begin({"a"});
    report(Report::not_connected, 300ms);
    report(Report::not_connected);
    EXPECT_EQ(cause(), Cause::unanswered);
    now += 5s;
    attempts.keep_deadline(now);
    report(Report::not_connected);
    EXPECT_EQ(cause(), Cause::unreachable);  // The host is back.
}

TEST_F(AttemptsOfAConnection, EndAtTheirDeadlineIfNothingIsReported) {
    begin({"a"});
    wait();
    EXPECT_EQ(cause(), Cause::unanswered);
    EXPECT_EQ(wait(), 0s);  // The round was longer than a pause.
    report(Report::connected);
    wait();
    EXPECT_EQ(cause(), Cause::hangs);
}

TEST_F(AttemptsOfAConnection, PauseLongerWhileThePeerRefusesThanWhileItIsAway) {
    begin({"a"});
    for (int i = 0; i < 7; ++i) report(Report::key_refused);
    const protocol::Duration turned_away = wait();
    EXPECT_TRUE(turned_away >= 2s && turned_away <= 4s);
    report(Report::not_connected);
    EXPECT_LE(wait(), 200ms);
}

TEST_F(AttemptsOfAConnection, LetOneSocketRepeatARefusedConnectAndThenLookForTheCauseAgain) {
    begin({"a"});
    while (!attempts.present()->repeat_after && now < protocol::Time{1h + 1s}) {
        report(Report::not_connected, 10ms);
        wait();
    }
    EXPECT_EQ(attempts.present()->repeat_after, 190ms);
    EXPECT_EQ(wait(), 3s);
    EXPECT_EQ(cause(), Cause::unreachable);
    EXPECT_FALSE(attempts.present().value().repeat_after);
    report(Report::not_connected, 300ms);
    EXPECT_EQ(cause(), Cause::unanswered);
    wait();
    EXPECT_FALSE(attempts.present().value().repeat_after);
}

TEST_F(AttemptsOfAConnection, DoNotCountTheTimeOfRepeatedConnectsAsPartOfTheHandshake) {
    begin({"a"});
    for (int i = 0; i < 10; ++i) report(Report::not_connected);
    wait();
    ASSERT_TRUE(attempts.present().value().repeat_after);
    report(Report::connected, 2900ms);
    EXPECT_GE(attempts.deadline(), now + pace_of_tests.handshake);
    report(Report::hung_up);
    EXPECT_EQ(dialed(), "a key?");
}

TEST_F(AttemptsOfAConnection, RepeatNoConnectWhileAnotherAddressWaitsForItsTurn) {
    begin({"a"});
    for (int i = 0; i < 10; ++i) report(Report::not_connected);
    wait();
    attempts.take_addresses(now, {"a", "b"}, dialed_port);
    EXPECT_FALSE(attempts.present().value().repeat_after);
    for (int i = 0; i < 20; ++i) report(Report::not_connected);
    wait();
    EXPECT_FALSE(attempts.present().value().repeat_after);
}

TEST_F(AttemptsOfAConnection, LeaveALinkUpUnlessItsWayOrItsKeyIsGone) {
    begin({"a"});
    report(Report::shook_hands);
    attempts.move_to(now, {"b"}, dialed_port);
    attempts.change_ways(now, {Way{"new"}, Way{"key"}}, false);
    EXPECT_TRUE(attempts.is_up());
    attempts.change_ways(now, {Way{"new"}, Way{"key"}}, true);
    EXPECT_FALSE(attempts.is_up());
    EXPECT_EQ(dialed(), "a key");
}

TEST_F(AttemptsOfAConnection, KeepASilentLinkUntilANewOneHasDelivered) {
    begin({"a"});
    report(Report::shook_hands);
    const std::uint64_t silent = attempts.link().number;
    attempts.doubt(now);
    for (const Report each : {Report::not_connected, Report::connected, Report::shook_hands}) {
        report(each);
        EXPECT_TRUE(attempts.is_up());
        EXPECT_EQ(attempts.link().number, silent);
        EXPECT_LE(attempts.deadline(), now + 3s);
    }
    report(Report::delivered);
    EXPECT_NE(attempts.link().number, silent);
    attempts.hear(now, silent, Report::closed);
    EXPECT_TRUE(attempts.is_up());
}

TEST_F(AttemptsOfAConnection, ReturnToASilentLinkThatSpeaks) {
    begin({"a", "b"});
    report(Report::shook_hands);
    const std::uint64_t silent = attempts.link().number;
    attempts.doubt(now);
    report(Report::not_connected);
    const std::uint64_t beside = attempts.present()->number;
    attempts.hear(now, silent, Report::delivered);
    attempts.hear(now, beside, Report::delivered);
    EXPECT_EQ(attempts.link().number, silent);
    EXPECT_FALSE(attempts.is_dialing());
    EXPECT_EQ(attempts.addresses().present().host, "a");
}

TEST_F(AttemptsOfAConnection, ForgetTheRefusalsBesideASilentLinkThatSpeaks) {
    begin({"a"});
    report(Report::shook_hands);
    attempts.doubt(now);
    for (int i = 0; i < 10; ++i) report(Report::not_connected);
    attempts.hear(now, attempts.link().number, Report::delivered);
    attempts.move_to(now, {"b"}, dialed_port);
    EXPECT_TRUE(attempts.is_up());
}

TEST_F(AttemptsOfAConnection, AreDownWhenTheSilentLinkBreaks) {
    begin({"a"});
    report(Report::shook_hands);
    attempts.doubt(now);
    attempts.hear(now, attempts.link().number, Report::closed);
    EXPECT_FALSE(attempts.is_up());
    EXPECT_LE(wait(), 20ms);
}

TEST_F(AttemptsOfAConnection, RememberWhatFailedBesideASilentLinkUnlessThatSpeaks) {
    for (const bool speaks : {false, true}) {
        begin({"a"});
        report(Report::shook_hands);
        attempts.doubt(now);
        report(Report::not_connected, 300ms);
        if (speaks) attempts.hear(now, attempts.link().number, Report::delivered);
        attempts.hear(now, attempts.link().number, Report::closed);
        report(Report::not_connected);
        EXPECT_EQ(cause(), speaks ? Cause::unreachable : Cause::unanswered);
    }
}

// Plays the sockets. For a minute any attempt, also a closed one, may get any report at any time, or none. Then one
// address answers on one way, and the others fail, each in a manner of its own. The late reports still arrive.
class UnrulySockets {
public:
    explicit UnrulySockets(std::uint32_t seed) : dice_{seed}, attempts_{now_, ways_, pace_of_tests, seed} {
        attempts_.take_addresses(now_, hosts_, dialed_port);
    }

    void run() {
        const protocol::Time calm_from = now_ + 1min;
        while (now_ < calm_from && !::testing::Test::HasFailure()) {
            disturb();
            step([&](const Attempt&) { return any_reports(); });
        }
        attempts_.begin_anew(now_, now_);
        const std::string host = hosts_.at(below(hosts_.size()));
        const Way way = ways_.at(below(ways_.size()));
        std::map<std::string, std::vector<Report>> failures;
        for (const std::string& each : hosts_) failures[each] = any_failure();
        failures[host] = {Report::connected, Report::hung_up};
        while (!attempts_.is_up() && now_ < calm_from + 1min) {
            step([&](const Attempt& attempt) {
                const bool is_right = attempt.address.host == host && attempt.way == way && !attempt.is_probe;
                return is_right ? std::vector{Report::connected, Report::shook_hands} : failures[attempt.address.host];
            });
        }
        ASSERT_TRUE(attempts_.is_up());
        EXPECT_EQ(attempts_.present()->address.host, host);
        EXPECT_EQ(attempts_.present()->way, way);
    }

private:
    std::size_t below(std::size_t count) { return dice_() % count; }

    std::vector<Report> any_failure() {
        const std::vector<std::vector<Report>> all{{},
                                                   {Report::not_connected},
                                                   {Report::connected},
                                                   {Report::connected, Report::hung_up, Report::closed},
                                                   {Report::connected, Report::key_refused, Report::closed},
                                                   {Report::connected, Report::other_mode, Report::closed}};
        return all.at(below(all.size()));
    }

    std::vector<Report> any_reports() {
        std::vector<Report> reports = any_failure();
        if (below(2) == 0) reports.push_back(Report::shook_hands);
        if (below(2) == 0) reports.push_back(Report::delivered);
        return reports;
    }

    void disturb() {
        switch (below(24)) {
            case 0: return attempts_.begin_anew(now_, now_ + 100ms);
            case 1: return attempts_.change_ways(now_, ways_, below(2) == 0);
            case 2: std::ranges::shuffle(hosts_, dice_); return attempts_.move_to(now_, hosts_, dialed_port);
            case 3: return attempts_.doubt(now_);
            default: return;
        }
    }

    // Until the next report or deadline. Each report has a delay of its own, so they overtake each other.
    void step(const auto& reports_for) {
        if (const auto& present = attempts_.present(); present && present->number > opened_) {
            opened_ = present->number;
            for (const Report report : reports_for(*present)) {
                const protocol::Duration delay = 1ms * static_cast<int>(below(below(8) == 0 ? 1200 : 20));
                under_way_.emplace(now_ + delay, std::pair{opened_, report});
            }
        }
        if (attempts_.is_dialing()) {
            EXPECT_LE(attempts_.deadline(), now_ + 4s);
        }
        const protocol::Time next = under_way_.empty() ? now_ + 1s : under_way_.begin()->first;
        now_ = std::min(next, attempts_.deadline());
        if (under_way_.empty() || now_ < next) {
            attempts_.keep_deadline(now_);
        } else {
            const auto [attempt, report] = under_way_.extract(under_way_.begin()).mapped();
            deliver(attempt, report);
        }
        if (attempts_.is_up()) {
            EXPECT_TRUE(open_.contains(attempts_.link().number));
        }
    }

    void deliver(std::uint64_t attempt, Report report) {
        if (report != Report::connected && !ended_.contains(attempt)) open_.insert(attempt);
        if (report > Report::delivered) {
            open_.erase(attempt);
            ended_.insert(attempt);
        }
        const auto state = [&] {
            return std::pair{attempts_.present() ? attempts_.present()->number : 0, attempts_.deadline()};
        };
        const auto before = state();
        const bool is_silent = attempts_.silent() && attempts_.silent()->number == attempt;
        attempts_.hear(now_, attempt, report);
        if (attempt != before.first && !is_silent) {
            EXPECT_EQ(state(), before);
        }
    }

    std::minstd_rand dice_;
    protocol::Time now_{1h};
    std::vector<std::string> hosts_{"a", "b", "c"};
    const std::vector<Way> ways_{Way{"new"}, Way{"old"}, Way{}};
    Attempts attempts_;
    std::uint64_t opened_ = 0;
    std::multimap<protocol::Time, std::pair<std::uint64_t, Report>> under_way_;
    std::set<std::uint64_t> open_;  // They have shaken hands or delivered, and no end was reported.
    std::set<std::uint64_t> ended_;
};

TEST(AttemptsWithLateAndReorderedReports, AlwaysHaveADeadlineAndFindTheOneAddressAndWayThatWork) {
    for (std::uint32_t seed = 1; seed <= 200 && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        UnrulySockets{seed}.run();
    }
}

}  // namespace
}  // namespace bellwether::node
