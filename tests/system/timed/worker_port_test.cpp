// The port for workers of real daemons, with mock workers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "client/clock.hpp"
#include "node/mesh/tcp_port.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/mock_worker.hpp"
#include "tests/support/real_mesh.hpp"
#include "tests/support/steady_mesh.hpp"
#include "tests/support/surroundings.hpp"

namespace bellwether::tests {
namespace {

// Waits for work on one voter: it sends heartbeats with the list of voters that the last answer had.
class WaitingWorker {
public:
    WaitingWorker(zmq::context_t& context, const std::string& endpoint, const Keys& own, const std::string& voters_key,
                  std::uint64_t life)
        : connection_{context, endpoint, own, voters_key}, beat_{worker_heartbeat_of(life)} {}

    void turn() {
        while (const auto message = connection_.next()) {
            const auto& answer = std::get<protocol::WorkerAnswer>(*message);
            beat_.heartbeat.membership = answer.heartbeat.membership;
            beat_.heartbeat.mesh = answer.heartbeat.mesh;
            is_served_ = std::ranges::count(answer.heartbeat.acks, protocol::worker_id, &protocol::Ack::peer) > 0;
            is_turned_away_ = answer.admission == protocol::Admission::full;
        }
        if (client::now() < next_beat_) return;
        next_beat_ = client::now() + std::chrono::milliseconds{500};
        beat_.heartbeat.sent = {protocol::ns_of(client::now())};
        connection_.send(beat_);
    }

    [[nodiscard]] bool is_served() const { return is_served_; }
    [[nodiscard]] bool is_turned_away() const { return is_turned_away_; }
    [[nodiscard]] bool is_cut() { return connection_.is_cut(); }

private:
    MockWorker connection_;
    protocol::WorkerHeartbeat beat_;
    protocol::Time next_beat_ = protocol::long_ago;
    bool is_served_ = false;
    bool is_turned_away_ = false;
};

class WorkersAtThePortInRealTime : public ::testing::Test {
protected:
    WorkersAtThePortInRealTime() {
        for (const std::string& name : mesh.names()) endpoints[name] = {"127.0.0.1", free_port()};
    }

    void write_file_with_workers() const {
        std::string text = without_workers;
        for (const auto& [name, endpoint] : endpoints) {
            const std::string line = "name = \"" + name + "\"\n";
            text.insert(text.find(line) + line.size(), "workers = \"" + endpoint.str() + "\"\n");
        }
        std::ofstream{mesh.config()} << text << "[workers]\npublic_key = \"" << key.public_key << "\"\n";
    }

    [[nodiscard]] std::unique_ptr<WaitingWorker> worker_at_alpha(std::uint64_t life) {
        return std::make_unique<WaitingWorker>(context, endpoints.at("alpha").str(), key, mesh.keys("alpha").public_key,
                                               life);
    }

    RealMesh mesh{{.priorities = {30, 20, 10}, .heartbeat = std::chrono::milliseconds{100}, .security = "enforce"}};
    const std::string without_workers = content_of(mesh.config());
    std::map<std::string, node::Endpoint> endpoints;
    Keys key = new_keys();
    zmq::context_t context;
};

TEST_F(WorkersAtThePortInRealTime, AFloodOfThreeHundredJoinsAtOnceAndTheLeaderKeepsItsLease) {
    if (!may_open(2048)) GTEST_SKIP() << "needs 2,048 descriptors (ulimit -Hn)";
    write_file_with_workers();
    mesh.start_all();
    const SteadyMesh steady{mesh};
    std::vector<std::unique_ptr<WaitingWorker>> crowd;
    while (crowd.size() < 300) crowd.push_back(worker_at_alpha(crowd.size() + 1));
    const auto served = [&] { return std::ranges::count(crowd, true, &WaitingWorker::is_served); };
    const auto turned_away = [&] { return std::ranges::count(crowd, true, &WaitingWorker::is_turned_away); };
    const protocol::Time end = client::now() + 2 * long_lease;
    const auto have_joined = [&] {
        for (const auto& worker : crowd) worker->turn();
        std::this_thread::sleep_for(std::chrono::milliseconds{20});
        return client::now() > end && served() == 256 && turned_away() == 44;
    };
    EXPECT_TRUE(eventually(have_joined, patience)) << served() << " served, " << turned_away() << " turned away";
    EXPECT_EQ(std::ranges::count(crowd, true, &WaitingWorker::is_cut), 0);
    EXPECT_EQ(steady.counter("worker_sends_dropped"), 0U);
    steady.expect_kept();
}

TEST_F(WorkersAtThePortInRealTime, AReloadOpensThePortUnlessItIsTakenAndRevokesAKey) {
    mesh.start_all();
    const SteadyMesh steady{mesh};
    write_file_with_workers();
    {
        const node::TcpPort taken{endpoints.at("alpha"), "a test"};
        EXPECT_THAT([&] { mesh.reload("alpha"); },
                    ::testing::ThrowsMessage<std::runtime_error>(::testing::HasSubstr(
                        "alpha cannot serve workers: another process listens on " + taken.endpoint().str())));
    }
    mesh.reload("alpha");
    const auto worker = worker_at_alpha(1);
    EXPECT_TRUE(eventually([&] {
        worker->turn();
        return worker->is_served();
    }));

    const Keys revoked = std::exchange(key, new_keys());
    write_file_with_workers();
    mesh.reload("alpha");
    EXPECT_TRUE(eventually([&] { return worker->is_cut(); }));
    key = revoked;
    const auto refused = worker_at_alpha(2);
    steady.await_more("worker_keys_refused");
    EXPECT_TRUE(
        eventually([&] { return content_of(mesh.log("alpha")).contains("no public_key in [workers]: refused"); }));
    steady.expect_kept();
}

}  // namespace
}  // namespace bellwether::tests
