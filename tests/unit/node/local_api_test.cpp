// With real sockets in a directory of their own.
#include "node/local_api.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <malloc.h>
#include <sys/stat.h>
#include <unistd.h>

#include <gtest/gtest.h>
#include <zmq.hpp>

#include "tests/support/flooder.hpp"
#include "tests/support/http_client.hpp"
#include "tests/support/local_api.hpp"
#include "tests/support/no_new_threads.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;
using tests::value_of;

TEST_F(LocalApiInRealTime, ADirectoryThatIsRemovedIsMadeAgainAndConnectionsStay) {
    start();
    announce("default");
    auto before = subscriber("leader/default/");
    ASSERT_TRUE(hear(before));
    api->stay_reachable();
    for (const std::filesystem::path& gone : {temporary.path() / "run", run_dir() / protocol::control_socket}) {
        std::filesystem::remove_all(gone);
        api->stay_reachable();
        EXPECT_TRUE(eventually([&] { return std::filesystem::is_socket(run_dir() / protocol::control_socket); }));
        auto after = subscriber("leader/default/");
        EXPECT_TRUE(hear(after));
    }
    announce("default");
    EXPECT_TRUE(hear(before));
}

TEST_F(LocalApiInRealTime, TheLeaderTopicIsOfferedOnLoopbackAsWell) {
    config.local.tcp = Endpoint{"127.0.0.1", tests::free_port()};
    start();
    announce("default");
    zmq::socket_t socket{context, zmq::socket_type::sub};
    socket.connect(config.local.tcp->str());
    socket.set(zmq::sockopt::subscribe, "leader/");
    EXPECT_TRUE(hear(socket));
}

class LocalFloodInRealTime : public LocalApiInRealTime {
protected:
    void SetUp() override {
        if (!tests::memory_can_be_measured) GTEST_SKIP() << "memory cannot be measured under a sanitizer";
    }

    // Until `counter` moves; then without the flooder until the memory is free again.
    void endure(const std::function<void()>& flood, std::string_view counter) {
        auto flooder = std::make_unique<tests::Flooder>(flood);
        const std::size_t before = tests::resident_mb();
        start();
        std::size_t most = before;
        EXPECT_TRUE(eventually([&] {
            announce("default");
            most = std::max(most, tests::resident_mb());
            return value_of(api->counters(), counter) > 0 && value_of(api->counters(), "local_topics") == 0;
        }));
        flooder.reset();
        EXPECT_LT(most - before, 300U);
        EXPECT_TRUE(eventually([&] {
            malloc_trim(0);
            return tests::resident_mb() < before + 16;
        }));
        std::cout << "resident: " << before << " MB before, at most " << most << ", " << tests::resident_mb()
                  << " after\n";
    }
};

TEST_F(LocalFloodInRealTime, AMillionParts) {
    const std::string target = ipc(protocol::control_socket);
    endure(
        [&] {
            tests::flood(zmq::socket_type::dealer, target,
                         [](auto& socket) { tests::send_a_million_parts(socket, 8); });
        },
        "local_connections_shut");
}

TEST_F(LocalFloodInRealTime, AMillionTopics) {
    const std::string target = ipc(protocol::leader_socket);
    endure(
        [&] {
            tests::flood(zmq::socket_type::xsub, target,
                         [](auto& socket) { tests::subscribe_a_million_times(socket, "leader/", 18); });
        },
        "local_subscribers_shut");
}

TEST_F(LocalApiInRealTime, ASocketForWhichNoThreadCanStartIsMadeAtTheNextTry) {
    start();
    const std::filesystem::path socket = run_dir() / protocol::http_socket;
    std::filesystem::remove(socket);
    {
        const tests::NoNewThreads none;
        api->stay_reachable();
    }
    api->stay_reachable();
    EXPECT_EQ(tests::status_in(tests::HttpClient{socket}.get("/elections")), 200U);
}

}  // namespace
}  // namespace bellwether::node
