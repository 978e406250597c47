// Three voters and three workers whose processes take locks, for the tests of docs/internals/rules.md, "Locks".
#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/findings/findings.hpp"
#include "protocol/findings/mesh_forecast.hpp"
#include "tests/virtual/mesh/worker_mesh.hpp"

namespace bellwether::tests {

class BusyLocks : public testing::Test {
protected:
    // A thread that holds its lock for 5 ms, and then asks again.
    struct Taker {
        Id host{};
        std::string lock{};
        protocol::SessionId session{};
        TrueTime asked_at{};
        Duration held{};
    };

    explicit BusyLocks(const protocol::Params& params = {}) : mesh{{.params = params, .keeps_story = false}} {
        mesh.elapse(10 * params.lease);
    }

    protocol::SessionId call(Id host, const std::string& lock) {
        return mesh.campaign(host, {.election = lock, .priority = 1, .is_of_package = true, .is_lock = true});
    }

    // As `run --lock` and C++ call, over ZeroMQ.
    protocol::SessionId run(Id host, const std::string& lock) {
        return mesh.campaign(host, {.election = lock, .priority = 1, .is_lock = true});
    }

    // How many of these names join over HTTP at once. Each call gives up again.
    int begin_names(Id host, const std::string& prefix, int count) {
        int begun = 0;
        for (int number = 0; number < count; ++number) {
            const protocol::SessionId session = call(host, prefix + std::to_string(number));
            if (!refusal_of(session).empty()) continue;
            mesh.resign(session, {.is_unused = true});
            ++begun;
        }
        return begun;
    }

    void add_takers(const std::vector<Id>& hosts, int threads, const std::string& lock) {
        for (const Id host : hosts) {
            for (int each = 0; each < threads; ++each) takers.push_back({host, lock, call(host, lock), mesh.now()});
        }
    }

    void take_turns(Duration span, Duration longest_pause = 0ms) {
        for (const TrueTime end = mesh.now() + span; mesh.now() < end;) {
            mesh.elapse(1ms);
            for (Taker& taker : takers) {
                if (mesh.now() < taker.asked_at) continue;
                if (taker.session == protocol::SessionId{}) taker.session = call(taker.host, taker.lock);
                longest_wait = std::max<Duration>(longest_wait, mesh.now() - taker.asked_at);
                if (mesh.acts(taker.session)) taker.held += 1ms;
                if (taker.held < 5ms) continue;
                ASSERT_THAT(mesh.process(taker.session).heard<protocol::session::Revoke>(), testing::IsEmpty());
                const int turn = ++turns[taker.lock][taker.host];
                mesh.resign(taker.session);
                taker = {taker.host, taker.lock, {}, mesh.now() + longest_pause * ((turn * 7 + taker.host) % 11) / 10};
            }
        }
    }

    void expect_a_quarter_each(const std::vector<Id>& hosts) {
        for (auto& [lock, of_host] : turns) {
            int all = 0;
            for (const Id host : hosts) all += of_host[host];
            for (const Id host : hosts) EXPECT_GE(4 * of_host[host], all) << lock << " on " << host;
        }
        EXPECT_GT(longest_wait, 0ms);
        EXPECT_LT(longest_wait, 500ms);
    }

    // The text of its refusal; "" if it has joined.
    std::string refusal_of(protocol::SessionId session) {
        const auto refusals = mesh.process(session).heard<protocol::session::Refused>();
        if (refusals.empty()) return "";
        EXPECT_EQ(refusals.front().reason, "limit");
        return refusals.front().text;
    }

    // How many calls for this lock join, before one is refused.
    int fill(Id host, const std::string& lock) {
        int joined = 0;
        while (refusal_of(call(host, lock)).empty()) ++joined;
        return joined;
    }

    std::vector<std::string> causes_of(protocol::SessionId session) {
        std::vector<std::string> reasons;
        for (const auto& pending : mesh.process(session).heard<protocol::session::Pending>())
            reasons.push_back(pending.reason);
        return reasons;
    }

    std::set<std::string> codes_on(Id host) {
        std::set<std::string> codes;
        for (const protocol::Finding& finding : protocol::findings(mesh.status(host))) codes.insert(finding.code);
        return codes;
    }

    bool passes_forecast(Id voter) {
        const protocol::MeshForecast forecast = protocol::forecast_of(mesh.status(voter)).value();
        return forecast.without_leader.empty() && forecast.survivable_failures > 0;
    }

    WorkerMesh mesh;
    std::vector<Id> voters{1, 2, 3};
    std::vector<Id> workers{mesh.add_worker("one"), mesh.add_worker("two"), mesh.add_worker("three")};
    std::vector<Taker> takers;
    std::map<std::string, std::map<Id, int>> turns;
    Duration longest_wait{};
};

class BusyLocksWithLongTimers : public BusyLocks {
protected:
    BusyLocksWithLongTimers() : BusyLocks{{.heartbeat = 200ms, .lease = 6s, .campaign_timeout = 2s}} {}
};

}  // namespace bellwether::tests
