// A voter's sockets with an open port for workers, on loopback. The test stands in for the loop and the core.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <zmq.hpp>

#include "node/mesh/transport.hpp"
#include "tests/support/mesh_keys.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/mock_worker.hpp"
#include "tests/support/surroundings.hpp"

namespace bellwether::tests {

class ServedPort : public ::testing::Test {
protected:
    ServedPort() {
        config.workers = node::Workers{.public_keys = {workers_key.public_key}, .max = 4};
        for (node::NodeConfig& node : config.nodes) node.workers = {"127.0.0.1", free_port()};
    }

    void SetUp() override {
        if (!may_open(1024)) GTEST_SKIP() << "needs 1,024 descriptors (ulimit -Hn)";
    }

    [[nodiscard]] node::NodeConfig& self() { return config.nodes.front(); }

    void start() {
        const node::KeyPair own = pair_of(keys.front());
        voter = patient_transport(voters_context, config, self(), &own);
    }
    void reload() {
        const node::KeyPair own = pair_of(keys.front());
        voter->change_nodes(config, self(), &own);
    }

    [[nodiscard]] std::unique_ptr<MockWorker> dial() { return dial(workers_key); }
    [[nodiscard]] std::unique_ptr<MockWorker> dial(const Keys& key) { return dial(key, self().workers); }
    [[nodiscard]] std::unique_ptr<MockWorker> dial(const Keys& key, const node::Endpoint& endpoint) {
        return std::make_unique<MockWorker>(workers_context, endpoint.str(), key, keys.front().public_key);
    }

    // Turns of the loop until the condition holds. What they deliver is added to `delivered`.
    [[nodiscard]] bool turn_until(const auto& condition) {
        return eventually([&] {
            for (const protocol::Event& event : take(*voter)) {
                if (const auto* received = std::get_if<protocol::Received>(&event)) delivered.push_back(*received);
            }
            return condition();
        });
    }

    // What the core gets for this message.
    protocol::Received pass(MockWorker& worker, const protocol::Message& message) {
        delivered.clear();
        worker.send(message);
        EXPECT_TRUE(turn_until([&] { return !delivered.empty(); }));
        protocol::Received received = delivered.empty() ? protocol::Received{} : delivered.front();
        delivered.clear();
        return received;
    }

    // A heartbeat and its answer. Returns the route.
    protocol::Route join(MockWorker& worker, std::uint64_t life, protocol::Admission admission = {}) {
        const protocol::Route route = pass(worker, worker_heartbeat_of(life)).route;
        protocol::WorkerAnswer answer{.heartbeat = heartbeat_of(one), .admission = admission};
        if (admission == protocol::Admission::admitted) {
            answer.heartbeat.acks.push_back({.peer = protocol::worker_id, .incarnation = {life}, .heard = {1}});
        }
        voter->send(protocol::worker_id, answer, route);
        EXPECT_TRUE(eventually([&] { return worker.next() == protocol::Message{answer}; }));
        return route;
    }

    [[nodiscard]] std::uint64_t counted(std::string_view name) const { return value_of(voter->counters(), name); }
    [[nodiscard]] bool counts(std::string_view name, std::uint64_t at_least = 1) {
        return turn_until([&] { return counted(name) >= at_least; });
    }
    [[nodiscard]] bool cuts(MockWorker& worker) {
        return turn_until([&] { return worker.is_cut(); });
    }

    node::Config config = mesh_of(2);
    std::vector<Keys> keys = encrypt(config, node::SecurityMode::enforce);
    Keys workers_key = new_keys();
    zmq::context_t voters_context;
    zmq::context_t workers_context;
    std::unique_ptr<node::Transport> voter;
    std::vector<protocol::Received> delivered;
};

}  // namespace bellwether::tests
