#include "node/http/http_api.hpp"

#include <atomic>
#include <optional>
#include <vector>

#include <gtest/gtest.h>
#include <unistd.h>

#include "node/http/listener.hpp"
#include "node/os/clock.hpp"
#include "tests/support/http_client.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using tests::eventually;
using tests::HttpClient;
using tests::status_in;
namespace session = protocol::session;

class AnHttpApi : public ::testing::Test {
protected:
    explicit AnHttpApi(const HttpWaits& chosen = {.client = 1h, .answer = 1h, .announcement = 1h}) : waits{chosen} {
        server.serve(listen_at(path), true);
        server.serve(listen_at(Endpoint{"127.0.0.1", port}), false);
    }

    void announce(const std::string& leader, protocol::Duration age = {}) {
        const protocol::Time now = clock_now() - age;
        protocol::Announcement news{.cluster = "test", .node = "n1", .leader = leader, .leader_id = {1}};
        news.is_leader = leader == "n1";
        news.token = {1001};
        if (news.is_leader) news.valid_until = now + 1h;
        news.clock = now;
        news.seq = ++seq;
        server.announce(news);
    }
    [[nodiscard]] unsigned status_of(const char* target) const { return status_in(HttpClient{path}.get(target)); }

    struct Said {
        std::uint64_t caller{};
        session::FromProcess message;
    };
    // The session whose next message to the node is of this kind.
    template <class Message>
    [[nodiscard]] std::optional<std::uint64_t> caller_of() {
        std::optional<std::uint64_t> caller;
        (void)eventually([&] {
            const std::lock_guard lock{mutex};
            if (said.empty()) return false;
            if (std::holds_alternative<Message>(said.front().message)) caller = said.front().caller;
            said.erase(said.begin());
            return true;
        });
        return caller;
    }
    void tell(std::uint64_t caller, const session::FromNode& message) { server.tell(caller, message); }
    void grant(std::uint64_t caller) {
        tell(caller, session::Granted{.token = {1001}, .valid_until = clock_now() + 1h, .clock = clock_now()});
    }

    void extend(std::uint64_t caller) {
        tell(caller, session::Extended{.token = {1001}, .valid_until = clock_now() + 1h, .clock = clock_now()});
    }

    std::mutex mutex;
    std::vector<Said> said;
    std::vector<std::uint64_t> lost;
    std::uint64_t seq = 0;
    const std::uint16_t port = tests::free_port();
    tests::TemporaryDirectory temporary;
    const std::filesystem::path path = temporary.path() / "http.sock";
    RecentChanges changes;
    std::atomic<int> asked{0};  // For the status.
    const HttpWaits waits;
    HttpApi server{protocol::Announcement{.cluster = "test", .node = "n1"},
                   {::geteuid(), ::getegid(), ""},
                   {"n1"},
                   {.hear =
                        [this](std::uint64_t caller, const PeerProcess&, const SessionRegistry::Said& message) {
                            const std::lock_guard lock{mutex};
                            said.push_back({caller, std::get<session::FromProcess>(message)});
                        },
                    .lose =
                        [this](std::uint64_t caller) {
                            const std::lock_guard lock{mutex};
                            lost.push_back(caller);
                        }},
                   changes,
                   [this](Overview::Form /*form*/) { ++asked; },
                   [](const ReplyCache::Question& /*question*/) {},
                   waits};
};

// An announcement grows old as in a daemon.
class AnHttpApiOfASilentLoop : public AnHttpApi {
protected:
    AnHttpApiOfASilentLoop() : AnHttpApi{{.client = 1h, .answer = 1h}} {}
};

TEST_F(AnHttpApiOfASilentLoop, IsNeitherLiveNorReadyWhileTheLoopHangs) {
    server.vouch_until(clock_now() + 1h);
    EXPECT_EQ(status_of("/live"), 200U);
    server.vouch_until(clock_now() - 2s);
    EXPECT_EQ(status_of("/live"), 503U);
    EXPECT_EQ(status_of("/ready"), 503U);
}

TEST_F(AnHttpApi, TellsWhichNodeLeadsAndWhetherItIsThisOne) {
    announce("n1");
    EXPECT_NE(HttpClient{path}.get("/elections/default").find(R"("leader":"n1")"), std::string::npos);
    EXPECT_EQ(status_of("/leader"), 200U);
    announce("n2");
    EXPECT_EQ(status_of("/leader"), 503U);
    EXPECT_EQ(status_of("/elections/default"), 200U);
}

TEST_F(AnHttpApiOfASilentLoop, SaysThatItDoesNotKnowRatherThanAnOldAnswer) {
    announce("n1", 4s);
    const std::string answer = HttpClient{path}.get("/elections/default");
    EXPECT_EQ(status_in(answer), 503U);
    EXPECT_NE(answer.find(R"("leader":null)"), std::string::npos) << answer;
    EXPECT_EQ(status_of("/leader"), 503U);
    EXPECT_EQ(status_of("/elections/other"), 404U);
}

TEST_F(AnHttpApi, StreamsThePresentStateAndThenEachChange) {
    announce("n1");
    HttpClient client{path};
    client.ask("GET", "/events/default");
    EXPECT_NE(client.hear("}\n\n").find(R"("leader":"n1")"), std::string::npos);
    announce("n1");
    announce("n2");
    const std::string all = client.hear(R"("leader":"n2")");
    EXPECT_EQ(all.find("event: leader", all.find("event: leader") + 1), all.rfind("event: leader")) << all;
}

TEST_F(AnHttpApi, RefusesAPathAMethodOrAHostThatThereIsNot) {
    announce("n1");
    EXPECT_EQ(status_of("/metrics/default"), 404U);
    EXPECT_EQ(status_of("/elections/a%2fb"), 404U);
    HttpClient wrong_method{path};
    wrong_method.ask("DELETE", "/elections/default");
    EXPECT_NE(wrong_method.hear("}\n").find("Allow: GET, HEAD"), std::string::npos);
    HttpClient wrong_host{port};
    wrong_host.say("GET /leader HTTP/1.1\r\nHost: evil.example\r\n\r\n");
    EXPECT_EQ(status_in(wrong_host.hear("}\n")), 421U);
    HttpClient right_host{port};
    right_host.say("GET /leader HTTP/1.1\r\nHost: N1:7180\r\n\r\n");
    EXPECT_EQ(status_in(right_host.hear("}\n")), 200U);
}

TEST_F(AnHttpApi, ServesAPageThatMayAskThisNodeOnly) {
    const std::string answer = HttpClient{path}.get("/");
    EXPECT_NE(answer.find("Content-Security-Policy: default-src 'none'; "), std::string::npos) << answer;
    EXPECT_NE(answer.find("connect-src 'self'; "), std::string::npos);
    EXPECT_NE(answer.find("</html>"), std::string::npos);
}

// More than a stream may leave unread.
TEST_F(AnHttpApi, ShowsALargeMeshToAllThatWaitWithOneQuestion) {
    std::vector<std::unique_ptr<HttpClient>> clients;
    for (int i = 0; i < 20; ++i) {
        clients.push_back(std::make_unique<HttpClient>(path));
        clients.back()->ask("GET", i % 2 == 0 ? "/mesh" : "/metrics");
    }
    ASSERT_TRUE(eventually([&] { return asked == 1; }));
    EXPECT_EQ(status_of("/"), 200U);  // By now the server has read the other requests, too.
    protocol::Status status{.cluster = "test", .self = {1}, .name = "n1"};
    for (std::uint16_t id = 2; id < 400; ++id) {
        status.peers.push_back({.id = {id}, .name = "n" + std::to_string(id), .voter = id < 10});
    }
    server.show(status, {});
    for (std::size_t i = 0; i < clients.size(); ++i) {
        const std::string last = i % 2 == 0 ? "\"metadata\":[]}\n" : "bellwether_commit_seconds_count 0\n";
        EXPECT_NE(clients[i]->hear(last).find(last), std::string::npos);
    }
    EXPECT_EQ(asked, 1);
}

TEST_F(AnHttpApi, LetsOnlyProcessesOfThisHostLead) {
    HttpClient client{port};
    client.ask("POST", "/lead/jobs");
    EXPECT_EQ(status_in(client.hear("}\n")), 403U);
}

TEST_F(AnHttpApi, TakesAProcessThroughItsWholeLead) {
    HttpClient client{path};
    client.ask("POST", "/lead/jobs?priority=3", R"({"a":1})");
    const auto caller = caller_of<session::Campaign>();
    ASSERT_TRUE(caller);
    tell(*caller, session::Challenge{42});
    ASSERT_EQ(caller_of<session::Answer>(), caller) << "the server answers: it knows the process by its connection";
    tell(*caller, session::Joined{1});
    grant(*caller);
    EXPECT_NE(client.hear("granted").find("joined"), std::string::npos);
    tell(*caller, session::Revoke{.token = {1001}});
    EXPECT_NE(client.hear("revoke").find("revoke"), std::string::npos);

    HttpClient other{path};
    other.ask("POST", "/lead/jobs/stopped?token=7");
    EXPECT_EQ(status_in(other.hear("}\n")), 404U);
    HttpClient right{path};
    right.ask("POST", "/lead/jobs/stopped?token=1001");
    EXPECT_EQ(status_in(right.hear("}\n")), 200U);
    EXPECT_EQ(caller_of<session::Revoked>(), caller);

    client.hang_up();
    EXPECT_TRUE(eventually([&] {
        tell(*caller, session::Revoke{.token = {1001}});  // Any line.
        const std::lock_guard lock{mutex};
        return lost == std::vector{*caller};
    }));
}

// A deadline that was not read yet is followed by a newer one, and a process that reads now and then is alive.
TEST_F(AnHttpApi, TellsASlowProcessTheNewestDeadlineOnly) {
    HttpClient client{path};
    client.ask("POST", "/lead/jobs");
    const auto caller = caller_of<session::Campaign>();
    ASSERT_TRUE(caller);
    grant(*caller);
    for (int i = 0; i < 1000; ++i) extend(*caller);
    EXPECT_LT(client.hear("granted").size(), 2000U);
    EXPECT_TRUE(eventually([&] {
        extend(*caller);
        const std::lock_guard lock{mutex};
        return !said.empty() && std::holds_alternative<session::Alive>(said.back().message);
    }));
    EXPECT_NE(client.hear("extended").find("extended"), std::string::npos);
}

TEST_F(AnHttpApi, TakesStoppedWithoutARevokeForTheEndOfTheSession) {
    HttpClient client{path};
    client.ask("POST", "/lead/jobs");
    const auto caller = caller_of<session::Campaign>();
    ASSERT_TRUE(caller);
    tell(*caller, session::Revoke{.token = {1000}});  // That hand-over failed, and it leads on with a new token.
    grant(*caller);
    client.hear("granted");
    HttpClient other{path};
    other.ask("POST", "/lead/jobs/stopped?token=1001");
    EXPECT_EQ(status_in(other.hear("}\n")), 200U);
    EXPECT_EQ(caller_of<session::Resign>(), caller);
    EXPECT_NE(client.hear("0\r\n\r\n").find("0\r\n\r\n"), std::string::npos) << "the stream ends";
}

}  // namespace
}  // namespace bellwether::node
