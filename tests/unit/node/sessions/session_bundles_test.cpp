#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <variant>
#include <vector>

#include "node/sessions/session_registry.hpp"
#include "tests/support/session_registry.hpp"

namespace bellwether::node {
namespace {

class SessionsInABundle : public tests::ASessionRegistry {
protected:
    using Extended = protocol::session::Extended;
    using Extensions = protocol::session::Extensions;
    using Numbers = std::vector<std::uint64_t>;

    static constexpr Caller carol{Interface::control, 2};
    static constexpr Caller shared{Interface::control, 3};

    Numbers list(const Numbers& sessions, const PeerProcess& who = ourselves()) {
        return registry.bundle(shared, who, sessions).sessions;
    }

    // One turn of the loop, which extends both sessions. Returns what the bundle was sent.
    std::vector<Extensions> extend(bool arrives = true) {
        registry.perform(protocol::TellSession{of_alice, for_alice});
        registry.perform(protocol::TellSession{of_carol, for_carol});
        std::vector<Extensions> sent;
        registry.flush([&](Caller caller, const Extensions& message) {
            EXPECT_EQ(caller, shared);
            sent.push_back(message);
            return arrives;
        });
        return sent;
    }

    const protocol::SessionId of_alice = join(alice, ourselves());
    const protocol::SessionId of_carol = join(carol, ourselves());
    const Numbers both{of_alice.value, of_carol.value};
    const Extended for_alice{protocol::Token{1001}, now + std::chrono::seconds{1}, now};
    const Extended for_carol{protocol::Token{2001}, now + std::chrono::seconds{2}, now};
};

TEST_F(SessionsInABundle, AreAliveAndGetTheirOwnDeadlinesInOneMessage) {
    EXPECT_EQ(list(both), both);
    EXPECT_TRUE(is_told<protocol::SessionAlive>(of_alice));
    EXPECT_TRUE(is_told<protocol::SessionAlive>(of_carol));
    const Extensions expected{{{of_alice.value, for_alice.token, for_alice.valid_until},
                               {of_carol.value, for_carol.token, for_carol.valid_until}},
                              now};
    EXPECT_EQ(extend(), std::vector{expected});
    EXPECT_TRUE(told(alice).empty());
    registry.perform(protocol::TellSession{of_alice, protocol::session::Revoke{for_alice.token}});
    EXPECT_EQ(last_told<protocol::session::Revoke>(alice).token, for_alice.token);
}

TEST_F(SessionsInABundle, LeaveItWhenTheNextListLacksThem) {
    list(both);
    list({of_carol.value});
    EXPECT_EQ(extend().at(0).leases.size(), 1U);
    EXPECT_EQ(last_told<Extended>(alice), for_alice);
}

TEST_F(SessionsInABundle, AreExtendedSinglyIfItCannotBeReached) {
    list(both);
    extend(false);
    EXPECT_EQ(last_told<Extended>(alice), for_alice);
    EXPECT_EQ(last_told<Extended>(carol), for_carol);
}

TEST_F(SessionsInABundle, AreOnlyThoseOfItsProcessThatStillStand) {
    EXPECT_EQ(list(both, {.pid = ourselves().pid + 1, .uid = ourselves().uid}), Numbers{});
    EXPECT_EQ(list(both, {.pid = ourselves().pid, .uid = ourselves().uid + 1}), Numbers{});
    EXPECT_TRUE(events.empty());
    EXPECT_TRUE(extend().empty());

    const protocol::SessionId over_http = join(bob, ourselves());
    say(carol, ourselves(), protocol::session::Resign{});
    EXPECT_EQ(list({of_alice.value, of_alice.value, of_carol.value, over_http.value, 99}), Numbers{of_alice.value});
}

}  // namespace
}  // namespace bellwether::node
