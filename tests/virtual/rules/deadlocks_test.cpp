// docs/internals/rules.md 19.24 to 19.26: a circle of waits that cannot end is broken, and any other one is named.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "protocol/findings/work_state.hpp"
#include "tests/virtual/mesh/work_on_a_host.hpp"

namespace bellwether::tests {
namespace {

using namespace protocol;
using testing::ElementsAre;
using testing::HasSubstr;

const ClusterOptions with_short_lease{.params = {.heartbeat = 250ms, .lease = 2s, .campaign_timeout = 250ms},
                                      .keeps_story = false};
const ClusterOptions with_long_lease{.params = {.heartbeat = 250ms, .lease = 18s, .campaign_timeout = 250ms},
                                     .keeps_story = false};

enum class Kind : std::uint8_t { certain, with_timeout, only_started };

struct Callers {
    Cluster& mesh;

    [[nodiscard]] SessionId ask(Id host, const std::string& lock, LockCall said = {}) const {
        return mesh.campaign(host, {.election = lock,
                                    .priority = 1,
                                    .is_of_package = true,
                                    .is_lock = true,
                                    .pid = 70,
                                    .lock_call = std::move(said)});
    }
    [[nodiscard]] SessionId take(Id host, const std::string& lock) const {
        const SessionId holder = ask(host, lock);
        mesh.elapse_until(acts(holder), 1min);
        return holder;
    }
    SessionId ask_inside(SessionId outer, const std::string& lock, Kind kind = Kind::certain) const {
        const Process& holder = mesh.process(outer);
        return ask(holder.node, lock,
                   {kind != Kind::with_timeout, {{holder.election, holder.token, kind != Kind::only_started}}});
    }
    // "" while the call waits, and when it has its lock.
    [[nodiscard]] std::string refusal_of(SessionId call) const {
        const auto refusals = mesh.process(call).heard<session::Refused>();
        return refusals.empty() ? "" : refusals.front().reason + ": " + refusals.front().text;
    }
};

class ACircle : public WorkOnAHost, protected Callers {
protected:
    ACircle() : WorkOnAHost{with_short_lease}, Callers{WorkOnAHost::mesh} { mesh.elapse(1s); }

    [[nodiscard]] std::string words_for(Id viewer, const char* lock) const {
        return how_it_is_led(mesh.status(viewer), mesh.election(viewer, lock));
    }
    [[nodiscard]] std::string name_of(Id node) const { return mesh.status(node).name; }

    using WorkOnAHost::mesh;
};
INSTANTIATE_TEST_SUITE_P(On, ACircle, on_voters_and_workers, name_of_hosts);

TEST_P(ACircle, OfOneHolderRefusesItsCallAfterFiveSecondsAndLeavesItItsLock) {
    const SessionId holder = take(host, "stock");
    const SessionId call = ask_inside(holder, "stock");
    mesh.elapse(4900ms);
    EXPECT_EQ(refusal_of(call), "");
    mesh.elapse(400ms);
    EXPECT_THAT(refusal_of(call), HasSubstr("deadlock: this call is in a deadlock: the process 70 on " + name_of(host) +
                                            R"( holds "stock" and waits for that same lock)"));
    EXPECT_TRUE(mesh.acts(holder));
    EXPECT_EQ(mesh.election(host, "stock").sessions, 1U);
}

TEST_P(ACircle, ThatCannotEndRefusesOnlyTheCallForTheLastName) {
    const std::vector holders{take(host, "accounts"), take(other, "stock"), take(1, "ledger")};
    const std::vector calls{ask_inside(holders[0], "stock"), ask_inside(holders[1], "ledger"),
                            ask_inside(holders[2], "accounts")};
    mesh.elapse(7s);
    EXPECT_THAT(refusal_of(calls[0]), HasSubstr("on " + name_of(other) + R"( holds "stock" and waits for "ledger")"));
    mesh.elapse(40s);
    EXPECT_EQ(refusal_of(calls[1]) + refusal_of(calls[2]) + finding("possible_deadlock"), "");
    mesh.resign(holders[0]);
    mesh.elapse_until(acts(calls[2]));
}

TEST_P(ACircle, ThatMayEndIsNamedAfterHalfAMinuteAndRefusesNoCall) {
    for (const Kind kind : {Kind::with_timeout, Kind::only_started}) {
        const std::vector holders{take(host, "ledger"), take(other, "stock")};
        const std::vector calls{ask_inside(holders[0], "stock"), ask_inside(holders[1], "ledger", kind)};
        mesh.elapse(29s);
        EXPECT_EQ(finding("possible_deadlock"), "");
        mesh.elapse(4s);
        EXPECT_THAT(finding("possible_deadlock"),
                    HasSubstr(R"(may be a deadlock of "ledger" and "stock": the process 70 on )" + name_of(host) +
                              R"( holds "ledger" and waits for "stock")"));
        for (const SessionId call : calls) {
            EXPECT_EQ(refusal_of(call), "");
            EXPECT_TRUE(mesh.process(call).heard<session::Pending>().back().is_in_circle);
        }
        mesh.resign(calls[1]);
        mesh.elapse(2s);
        EXPECT_EQ(finding("possible_deadlock"), "");
        EXPECT_FALSE(mesh.process(calls[0]).heard<session::Pending>().back().is_in_circle);
        for (const SessionId session : {calls[0], holders[0], holders[1]}) mesh.resign(session);
    }
}

TEST_P(ACircle, IsNamedBesideEachOtherOneOnAllHosts) {
    for (const char* lock : {"accounts", "ledger", "stock"}) ask_inside(take(host, lock), lock, Kind::only_started);
    mesh.elapse(35s);
    for (const Id viewer : {Id{1}, host, other}) EXPECT_EQ(mesh.status(viewer).lock_circles.size(), 3U) << viewer;
}

TEST_P(ACircle, IsNotSeenInHoldersThatWaitInARow) {
    std::ignore = take(1, "migrate");
    const std::vector calls{ask_inside(take(host, "stock"), "migrate"), ask_inside(take(other, "ledger"), "stock")};
    mesh.elapse(1min);
    EXPECT_EQ(refusal_of(calls[0]) + refusal_of(calls[1]) + finding("possible_deadlock"), "");
}

TEST_P(ACircle, IsNotSeenWhenTheOuterLockHasAnotherHolderByNow) {
    const SessionId first = take(host, "stock");
    const SessionId next = ask(host, "stock");
    const SessionId call = ask_inside(first, "stock");
    mesh.resign(first);
    mesh.elapse(40s);
    EXPECT_TRUE(mesh.acts(next));
    EXPECT_EQ(refusal_of(call) + finding("possible_deadlock"), "");
}

TEST_P(ACircle, OfWaitsCostsAnIdleMeshNoByteAfterItsEnd) {
    const SessionId holder = take(host, "stock");
    ask_inside(holder, "stock");
    mesh.elapse(8s);
    mesh.on_wire([](Id, Id, Message& message) {
        if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) {
            EXPECT_THAT(heartbeat->lock_waits, testing::IsEmpty());
        }
        return true;
    });
    mesh.elapse(2s);
}

TEST_P(ACircle, IsNotNeededToSeeWhoHoldsALockAndWhoWaits) {
    const SessionId holder = take(host, "stock");
    const std::vector calls{ask(other, "stock"), ask(host, "stock")};
    mesh.elapse(2s);
    EXPECT_THAT(mesh.election(1, "stock").waiting, testing::UnorderedElementsAre(name_of(host), name_of(other)));
    EXPECT_THAT(words_for(host, "stock"), HasSubstr("taken 2 s ago by the process 70; "));
    mesh.resign(calls[1]);
    mesh.elapse(2s);
    EXPECT_THAT(mesh.election(1, "stock").waiting, ElementsAre(name_of(other)));
    mesh.resign(calls[0]);
    mesh.elapse(2s);
    for (const Id viewer : {Id{1}, host}) EXPECT_THAT(words_for(viewer, "stock"), testing::Not(HasSubstr("wait")));
    mesh.resign(holder);
    mesh.elapse(5s);
    for (const Id viewer : {Id{1}, host, other}) EXPECT_EQ(words_for(viewer, "stock"), "free") << viewer;
    mesh.isolate(1);
    mesh.elapse(5s);
    EXPECT_EQ(words_for(1, "stock"), "not known without a majority");
}

TEST(Circles, OfWaitsThatHaveOnlyFollowedEachOtherRefuseNoCall) {
    CallingWorkers mesh{with_long_lease};
    const Callers callers{mesh};
    const SessionId ledger = callers.take(1, "ledger");
    const SessionId given_up = callers.ask_inside(callers.take(2, "stock"), "ledger");
    mesh.delay(2, 1, 700ms);
    for (Duration delay = 1400ms; delay < 12s; delay += 700ms) {  // Step by step, so that 2 never falls silent.
        mesh.elapse(1s);
        mesh.delay(2, 1, delay);
    }
    mesh.elapse(12s);
    mesh.resign(given_up);
    mesh.elapse(100ms);
    const SessionId call = callers.ask_inside(ledger, "stock");
    mesh.elapse(20s);
    EXPECT_EQ(callers.refusal_of(call), "");
}

TEST(Circles, EndAlsoAmongMoreWaitingHoldersThanAHeartbeatNames) {
    CallingWorkers mesh{with_short_lease};
    const Callers callers{mesh};
    const auto take = [&](Id host, const std::string& lock) {
        const SessionId holder = mesh.campaign(host, {.election = lock, .priority = 1, .is_lock = true});
        mesh.elapse_until(acts(holder));
        return holder;
    };
    take(3, "migrate");
    for (int order = 0; order < 300; ++order)
        callers.ask_inside(take(static_cast<Id>(1 + order % 2), "order-" + std::to_string(order)), "migrate");
    const std::vector holders{take(1, "stock"), take(2, "transfers")};
    const std::vector calls{callers.ask_inside(holders[0], "transfers"), callers.ask_inside(holders[1], "stock")};
    mesh.on_wire([](Id, Id, Message& message) {
        if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) {
            EXPECT_LE(heartbeat->lock_waits.size(), max_lock_waits);
        }
        return true;
    });
    mesh.elapse(15s);
    EXPECT_THAT(callers.refusal_of(calls[0]), HasSubstr("deadlock"));
    EXPECT_EQ(callers.refusal_of(calls[1]), "");
}

}  // namespace
}  // namespace bellwether::tests
