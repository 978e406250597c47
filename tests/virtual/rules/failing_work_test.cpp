// docs/internals/rules.md, "Work that fails".
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <optional>

#include "protocol/findings/readiness.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Hosts that do what `run --shards --restart` does.
class FailingWork : public ::testing::Test {
protected:
    // After how long a run of this shard fails; nothing: it does not.
    using Fate = std::function<std::optional<Duration>(std::uint16_t shard)>;
    static std::optional<Duration> sound(std::uint16_t /*shard*/) { return std::nullopt; }
    static Fate failing_after(Duration run) {
        return [run](std::uint16_t) { return run; };
    }

    Id add(Fate fate = sound, std::optional<std::uint16_t> priority = {}) {
        return run_on(mesh.add_worker("w" + std::to_string(hosts.size() + 1)), std::move(fate), priority);
    }

    Id run_on(Id host, Fate fate = sound, std::optional<std::uint16_t> priority = {}) {
        hosts[host] = {std::move(fate), priority, std::vector<Seat>(shards)};
        return host;
    }

    std::vector<Id> start(std::size_t workers, const Fate& fate = sound) {
        std::vector<Id> all;
        while (all.size() < workers) all.push_back(add(fate));
        run_for(15s);
        return all;
    }

    void stop(Id host) {
        for (const Seat& seat : hosts.at(host).seats) {
            if (seat.session) mesh.resign(*seat.session, {.exit_status = 143});
        }
        hosts.erase(host);
    }

    void run_for(Duration span, const std::function<void()>& look = [] {}) {
        for (const Duration end = now_ + span; now_ < end; now_ += tick) {
            for (auto& [id, host] : hosts) {
                for (std::uint16_t shard = 0; shard < shards; ++shard) drive(id, host, shard);
            }
            mesh.elapse(tick);
            look();
        }
    }

    [[nodiscard]] long share(Id host) {
        return std::ranges::count_if(hosts.at(host).seats,
                                     [&](const Seat& seat) { return seat.session && mesh.acts(*seat.session); });
    }

    [[nodiscard]] std::vector<long> shares(const std::vector<Id>& some) {
        std::vector<long> all(some.size());
        std::ranges::transform(some, all.begin(), [&](Id host) { return share(host); });
        return all;
    }

    // Since the last call.
    [[nodiscard]] std::size_t stops() {
        const std::size_t all = mesh.decisions(Rule::session_revoked);
        return all - std::exchange(stops_, all);
    }

    [[nodiscard]] Standing standing(Id host) { return mesh.status(host).work.at(0).standing; }
    [[nodiscard]] std::string why_unready(Id host) {
        return why_not_ready_for(mesh.status(host), *ElectionName::parse("orders"));
    }

    struct Seat {
        std::optional<SessionId> session{};
        std::optional<Duration> began{};
        Duration returns_at{};
        Duration pause = 100ms;
    };
    struct Line {
        Fate fate;
        std::optional<std::uint16_t> priority;
        std::vector<Seat> seats;
    };

    std::uint16_t shards = 8;
    WorkerMesh mesh{{.keeps_story = false}};
    std::map<Id, Line> hosts;

private:
    static constexpr Duration tick = 100ms;

    void drive(Id id, Line& host, std::uint16_t shard) {
        Seat& seat = host.seats[shard];
        if (!seat.session && now_ >= seat.returns_at) {
            seat.session = mesh.campaign(id, {.election = "orders-" + std::to_string(shard),
                                              .priority = host.priority,
                                              .is_service = true,
                                              .shards = shards});
        }
        if (!seat.session || !mesh.acts(*seat.session)) return seat.began.reset();
        seat.began = seat.began.value_or(now_);
        const auto fails_after = host.fate(shard);
        if (!fails_after || now_ < *seat.began + *fails_after) return;
        mesh.resign(*seat.session, {.exit_status = 1});
        seat = {.returns_at = now_ + seat.pause, .pause = std::min<Duration>(2 * seat.pause, 10s)};
    }

    Duration now_{};
    std::size_t stops_ = 0;
};

TEST_F(FailingWork, AProbeLooksAtNoShardOfASetThatRuns) {
    const Id worker = start(2).front();
    EXPECT_EQ(why_unready(worker), "");
    EXPECT_TRUE(mesh.status_for_probes(worker).elections.empty());
    EXPECT_TRUE(mesh.status_for_probes(1).elections.empty());
}

TEST_F(FailingWork, ABrokenWorkerCostsItsShareOnceAndThenOneShardAfterWaitsThatDouble) {
    (void)start(3);
    (void)stops();
    const Id broken = add(failing_after(3s));
    run_for(10s);
    EXPECT_EQ(stops(), 2U);
    EXPECT_EQ(why_unready(broken), "orders fails here: its last run ended with status 1");
    run_for(60s, [&] { ASSERT_LE(share(broken), 1); });
    EXPECT_EQ(stops(), 2U) << "after 10 s and 20 s; the third is due after 40 s more";

    hosts.at(broken).fate = sound;
    run_for(25s);
    EXPECT_EQ(share(broken), 2);
    EXPECT_EQ(why_unready(broken), "");
}

TEST_F(FailingWork, AFailedShardGoesToAWorkerOnWhichTheSetWorksHoweverFullThatIs) {
    const Id healthy = start(1).front();
    add(failing_after(0s));
    add(failing_after(0s));
    run_for(4s);
    Duration longest_rest{};
    Duration rest{};
    run_for(20s, [&] {
        rest = share(healthy) == shards ? Duration{} : rest + 100ms;
        longest_rest = std::max(longest_rest, rest);
    });
    EXPECT_LT(longest_rest, 1s);
}

TEST_F(FailingWork, WorkThatFailsAfterItHasLastedMustRunTwiceAsLongNextTime) {
    (void)start(2);
    const Id broken = add(failing_after(15s));
    run_for(25s);
    (void)stops();
    run_for(40s, [&] { ASSERT_EQ(standing(broken), Standing::fails); });
    EXPECT_LE(stops(), 2U);
}

TEST_F(FailingWork, ABrokenWorkerOfAHigherPriorityPreemptsNoMore) {
    const Id healthy = add(sound, 500);
    run_for(15s);
    add(failing_after(0s));
    run_for(10s);
    (void)stops();
    run_for(30s);
    EXPECT_LE(stops(), 2U);
    EXPECT_GE(share(healthy), shards - 1);
}

TEST_F(FailingWork, VotersKeepTheSetFromBrokenWorkersAndStillLetThemTry) {
    run_on(1);
    run_for(5s);
    const Id broken = add(failing_after(0s));
    run_for(10s);
    (void)stops();
    run_for(20s);
    EXPECT_LE(stops(), 2U);
    EXPECT_GE(share(1), shards - 1);
    hosts.at(broken).fate = sound;
    run_for(45s);
    EXPECT_EQ(share(broken), shards);
}

TEST_F(FailingWork, APoisonedShardMakesNoWorkerSuspectAndStopsNoOtherShard) {
    shards = 4;
    const Fate poisoned = [](std::uint16_t shard) { return shard == 0 ? std::optional{0s} : std::nullopt; };
    std::vector<Id> all{add(poisoned), add(poisoned)};
    const auto none_fails = [&] {
        for (const Id host : all) ASSERT_NE(standing(host), Standing::fails);
    };
    run_for(20s, none_fails);
    EXPECT_EQ(stops(), 0U);
    for (int more = 0; more < 3; ++more) all.push_back(add(poisoned));
    run_for(30s, none_fails);
    for (const Id host : all) EXPECT_EQ(why_unready(host), "");
    (void)stops();
    run_for(20s, none_fails);
    EXPECT_EQ(stops(), 0U);
}

TEST_F(FailingWork, WorkersThatARolloutStopsBesideAPoisonedShardAreNoCrashLoop) {
    const Fate poisoned = [](std::uint16_t shard) { return shard == 0 ? std::optional{0s} : std::nullopt; };
    for (int step = 0; step < 3; ++step) {
        const Id worker = start(1, poisoned).front();
        for (const std::size_t before = mesh.decisions(Rule::session_granted);
             mesh.decisions(Rule::session_granted) == before;) {
            run_for(100ms);
        }
        run_for(300ms);  // It still tells of that failure.
        stop(worker);
        (void)mesh.shutdown(worker);
    }
    run_for(1s);
    EXPECT_EQ(mesh.decisions(Rule::workers_keep_failing), 0U);
}

TEST_F(FailingWork, TheOnlySoundShardComesToRestBesideAPoisonedOne) {
    shards = 2;
    const Fate poisoned = [](std::uint16_t shard) { return shard == 0 ? std::optional{0s} : std::nullopt; };
    std::vector<Id> all = start(1, poisoned);
    for (int more = 0; more < 3; ++more) all.push_back(add(poisoned));
    run_for(50s);
    (void)stops();
    run_for(20s);
    EXPECT_EQ(stops(), 0U);
    for (const Id host : all) EXPECT_EQ(why_unready(host), "");
}

TEST_F(FailingWork, AfterAnOutageOfAllWorkTheSharesAreEvenAgain) {
    const std::vector<Id> all = start(4);
    for (const Id host : all) hosts.at(host).fate = failing_after(0s);
    run_for(90s);
    for (const Id host : all) EXPECT_EQ(standing(host), Standing::fails);
    for (const Id host : all) hosts.at(host).fate = sound;
    (void)stops();
    run_for(11s);
    const std::vector<long> first = shares(all);
    EXPECT_EQ(std::accumulate(first.begin(), first.end(), 0L), shards) << "each shard works after one pause of `run`";
    run_for(35s);
    EXPECT_THAT(shares(all), Each(2));
    EXPECT_LE(stops(), shards);
}

TEST_F(FailingWork, ANewWorkerIsReadyOnlyWhenItsTrialHasLasted) {
    shards = 1;
    const Id old = start(1).front();
    EXPECT_EQ(why_unready(old), "");
    const Id next = add();
    run_for(1s);
    EXPECT_EQ(why_unready(next), "orders has not run here yet: it waits for a shard to try");
    run_for(9s);
    EXPECT_EQ(why_unready(next), "orders has not run here for 10 s yet");
    run_for(3s);
    EXPECT_EQ(why_unready(next), "");
    EXPECT_EQ(why_unready(old), "");
    EXPECT_THAT(shares({old, next}), ElementsAre(0, 1));
    stop(old);
    run_for(100ms);
    EXPECT_EQ(why_unready(old), "this host has no process for orders");
    run_on(old);
    run_for(100ms);
    EXPECT_EQ(standing(old), Standing::untried) << "it may be another release";
}

TEST_F(FailingWork, NoBrokenWorkerGetsReadyWhileItWaitsForTheTrialsOfOthers) {
    shards = 1;
    (void)start(1);
    std::vector<Id> broken;
    while (broken.size() < 4) broken.push_back(add(failing_after(3s)));
    run_for(80s, [&] {
        for (const Id host : broken) ASSERT_NE(why_unready(host), "");
    });
}

TEST_F(FailingWork, AWorkerThatWillGetNoTrialIsReadyAfterAMinute) {
    (void)start(1);
    const Id reserve = add(sound, 10);
    run_for(55s);
    EXPECT_THAT(why_unready(reserve), HasSubstr("waits for a shard"));
    run_for(10s);
    EXPECT_EQ(why_unready(reserve), "");
}

TEST_F(FailingWork, TheShardsThatHaveRestedLongestMoveFirst) {
    shards = 6;
    const Id first = start(1).front();
    const Id second = add();
    run_for(10s);
    const auto holds = [&](Id host, std::size_t shard) { return mesh.acts(*hosts.at(host).seats[shard].session); };
    ASSERT_TRUE(holds(second, 5) && holds(second, 4) && holds(second, 3));
    stop(second);
    run_for(10s);
    const Id third = add();
    run_for(5s);
    EXPECT_TRUE(holds(third, 0) && holds(third, 1) && holds(third, 2));
    EXPECT_EQ(share(first), 3);
}

}  // namespace
}  // namespace bellwether::tests
