// A session registry without a daemon: what its connections say and are told.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <unistd.h>

#include <gtest/gtest.h>

#include "node/sessions/session_registry.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/sleeper.hpp"

namespace bellwether::tests {

class ASessionRegistry : public ::testing::Test {
protected:
    static constexpr protocol::Incarnation life{77};
    static constexpr node::Caller alice{node::Interface::control, 1};
    static constexpr node::Caller bob{node::Interface::http, 1};
    static constexpr node::PeerProcess out_of_sight{};

    void say(node::Caller caller, const node::PeerProcess& who, const protocol::session::FromProcess& message) {
        registry.hear(now, caller, who, message);
    }

    // What the connection was told since it was last asked; empty if nothing.
    std::vector<protocol::session::FromNode> told(node::Caller caller) { return std::exchange(told_[caller], {}); }
    template <class Message>
    Message last_told(node::Caller caller) {
        const auto messages = told(caller);
        if (messages.empty() || !std::holds_alternative<Message>(messages.back())) {
            ADD_FAILURE() << "not told so";
            return {};
        }
        return std::get<Message>(messages.back());
    }
    std::string refusal(node::Caller caller) { return last_told<protocol::session::Refused>(caller).reason; }

    // Through the challenge, and joined by the state machine.
    protocol::SessionId join(node::Caller caller, const node::PeerProcess& who,
                             const protocol::session::Campaign& campaign = {}) {
        say(caller, who, campaign);
        if (who.pid != 0)
            say(caller, who, protocol::session::Answer{last_told<protocol::session::Challenge>(caller).nonce});
        if (events.empty()) {
            ADD_FAILURE() << "not joined";
            return {};
        }
        const protocol::SessionId id = std::get<protocol::SessionEvent>(events.back()).session;
        events.clear();
        registry.perform(protocol::TellSession{id, protocol::session::Joined{id.value}});
        EXPECT_EQ(last_told<protocol::session::Joined>(caller).session, id.value);
        return id;
    }

    // The next that the state machine is told of the session, as long as it takes.
    template <class News>
    bool is_told(protocol::SessionId id) {
        if (!eventually([&] {
                registry.take_dead();
                return !events.empty();
            })) {
            return false;
        }
        const auto event = std::get<protocol::SessionEvent>(events.front());
        events.erase(events.begin());
        return event.session == id && std::holds_alternative<News>(event.news);
    }

    static node::PeerProcess itself(const Sleeper& sleeper) { return {.pid = sleeper.pid(), .uid = ::getuid()}; }
    static node::PeerProcess ourselves() { return {.pid = static_cast<std::uint32_t>(::getpid()), .uid = ::getuid()}; }
    [[nodiscard]] std::uint64_t counter(const std::string& name) const { return value_of(registry.counters(), name); }

    protocol::Time now{std::chrono::seconds{1}};
    std::vector<protocol::Event> events;
    std::map<node::Caller, std::vector<protocol::session::FromNode>> told_;
    node::SessionRegistry registry{
        [this](node::Caller caller, const auto& message) { told_[caller].push_back(message); },
        [this](const protocol::SessionEvent& event) { events.emplace_back(event); }};
};

}  // namespace bellwether::tests
