// In real time, with real sockets on loopback.
#include "node/mesh/connection.hpp"

#include "node/os/clock.hpp"

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "node/guard/read_limit.hpp"
#include "node/mesh/tcp_port.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/raw_peer.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using tests::eventually;

class ConnectionInRealTime : public ::testing::Test {
protected:
    // A turn of the loop, in which nothing is read. Returns whether the connection broke.
    bool turn(Connection& connection) {
        for (const Resolved& answer : resolver.take()) connection.resolved(answer);
        const bool broke = connection.observe();
        connection.keep_deadline(clock_now());
        return broke;
    }

    bool hears(Connection& connection) {
        return eventually([&] {
            turn(connection);
            return connection.is_up() && has_heard(connection);
        });
    }

    // The events of its handshake wait to be observed when this returns.
    bool hears_unobserved(Connection& connection) {
        return eventually([&] { return has_heard(connection); });
    }

    bool has_heard(Connection& connection) {
        (void)peer.send(zmq::str_buffer("x"), zmq::send_flags::dontwait);
        zmq::message_t frame;
        return connection.read(frame) == Read::message;
    }

    bool comes_up(Connection& connection) {
        return eventually([&] { return !turn(connection) && connection.is_up(); });
    }

    bool says(Connection& connection, const std::string& hindrance) {
        return eventually([&] { return !turn(connection) && connection.hindrance().text == hindrance; });
    }

    // Once the one before it has gone.
    void bind_tcp_soon(zmq::socket_t& socket) const {
        const std::string endpoint = Endpoint{"127.0.0.1", port}.str();
        EXPECT_TRUE(eventually([&] { return zmq_bind(socket.handle(), endpoint.c_str()) == 0; }));
    }

    [[nodiscard]] Connection connect(const std::string& host) {
        return Connection{context,
                          purpose,
                          {"peer 2 (n2)", {host, port}, {Way{}}},
                          nullptr,
                          {tests::patient_waits, {20ms, 20ms}, {100ms, 100ms}},
                          resolver,
                          refusals};
    }

    const std::uint16_t port = tests::free_port();
    Purpose purpose{zmq::socket_type::dealer, set_dealer_options, 1024, " (votes)"};
    zmq::context_t context;
    Refusals refusals;
    // A question to it may outlive the resolver, and so this test.
    struct NameServer {
        std::mutex mutex;
        std::vector<std::string> addresses;
    };
    void answer_with(std::vector<std::string> addresses) const {
        const std::lock_guard lock{name_server->mutex};
        name_server->addresses = std::move(addresses);
    }
    const std::shared_ptr<NameServer> name_server = std::make_shared<NameServer>();
    Resolver resolver{[name_server = name_server](const std::string&) {
                          const std::lock_guard lock{name_server->mutex};
                          return name_server->addresses;
                      },
                      50ms};  // Long enough for a connection to come about.
    zmq::socket_t peer{context, zmq::socket_type::dealer};
};

TEST_F(ConnectionInRealTime, ANameThatCannotBeResolvedIsTriedAgain) {
    TcpPort{{"127.0.0.1", port}, "a test"}.serve(peer);
    Connection connection = connect("node-2.example");
    ASSERT_TRUE(eventually([&] {
        for (const Resolved& answer : resolver.take()) connection.resolved(answer);
        return refusals.of("names_unresolved") > 0;
    }));
    answer_with({"127.0.0.1"});
    EXPECT_TRUE(hears(connection));
}

TEST_F(ConnectionInRealTime, ALineThatRepeatsItsConnectReportsNothingBeforeThePeerIsBack) {
    const Attempt once{.number = 1, .address = {"127.0.0.1", port}, .way = {}};
    Attempt repeated = once;
    repeated.repeat_after = 20ms;
    Line line{context, purpose, tests::patient_waits, {}, repeated};
    Line later{context, purpose, tests::patient_waits, {}, once};
    ASSERT_TRUE(eventually([&] { return later.take_reports() == std::vector{Report::not_connected}; }));
    bind_tcp_soon(peer);
    std::vector<Report> reports;
    ASSERT_TRUE(eventually([&] {
        reports = line.take_reports();
        return !reports.empty();
    }));
    EXPECT_EQ(reports.front(), Report::connected);
}

TEST_F(ConnectionInRealTime, APeerThatMovesIsFound) {
    answer_with({"127.0.0.2"});
    TcpPort{{"127.0.0.3", port}, "a test"}.serve(peer);
    Connection connection = connect("node-2.example");
    ASSERT_TRUE(eventually([&] {
        const auto answers = resolver.take();
        for (const Resolved& answer : answers) connection.resolved(answer);
        return !answers.empty();
    }));
    answer_with({"127.0.0.3"});
    EXPECT_TRUE(hears(connection));
}

TEST_F(ConnectionInRealTime, EveryAddressOfAHostIsTried) {
    answer_with({"127.0.0.2", "127.0.0.3", "127.0.0.4"});
    TcpPort{{"127.0.0.3", port}, "a test"}.serve(peer);
    Connection connection = connect("node-2.example");
    EXPECT_TRUE(hears(connection));
}

TEST_F(ConnectionInRealTime, TheAddressThatWorkedLastIsTriedBeforeTheOthers) {
    answer_with({"127.0.0.2", "127.0.0.3"});
    std::optional<TcpPort> there{std::in_place, Endpoint{"127.0.0.3", port}, "a test"};
    there->serve(peer);
    Connection connection = connect("node-2.example");
    ASSERT_TRUE(hears(connection));
    // Somebody else is at the other address now, and whoever went there would stay.
    zmq::socket_t other{context, zmq::socket_type::dealer};
    TcpPort{{"127.0.0.2", port}, "a test"}.serve(other);
    there->serve_anew(peer);
    EXPECT_TRUE(eventually([&] {
        zmq::message_t any;  // The end of the listener waits for this.
        (void)peer.recv(any, zmq::recv_flags::dontwait);
        return connection.observe();
    }));
    EXPECT_TRUE(hears(connection));
}

TEST_F(ConnectionInRealTime, SaysWhatKeepsItDown) {
    {
        Connection nameless = connect("node-2.example");
        EXPECT_TRUE(says(nameless, "the host name node-2.example cannot be resolved"));
    }
    Connection alone = connect("127.0.0.1");
    EXPECT_EQ(alone.hindrance().text, "");
    EXPECT_TRUE(says(alone, "cannot reach tcp://127.0.0.1:" + std::to_string(port) + " (votes): connection refused"));
}

TEST_F(ConnectionInRealTime, NamesTheAddressThatFailsAndGoesOnToTheNext) {
    answer_with({"127.0.0.2", "127.0.0.3"});
    zmq::socket_t other{context, zmq::socket_type::dealer};
    other.set(zmq::sockopt::plain_server, true);  // A mechanism that no node has.
    TcpPort{{"127.0.0.2", port}, "a test"}.serve(other);
    Connection connection = connect("node-2.example");
    EXPECT_TRUE(eventually([&] {
        turn(connection);
        return connection.hindrance().text.ends_with(", at tcp://127.0.0.2:" + std::to_string(port));
    }));
    TcpPort{{"127.0.0.3", port}, "a test"}.serve(peer);
    EXPECT_TRUE(hears(connection));
}

TEST_F(ConnectionInRealTime, KnowsANameThatLeadsBackToThisHost) {
    answer_with({"127.0.1.1"});
    Connection connection = connect("node-2.example");
    EXPECT_EQ(connection.misdirection(), "");
    EXPECT_TRUE(eventually([&] {
        for (const Resolved& answer : resolver.take()) connection.resolved(answer);
        return connection.misdirection() ==
               "the name node-2.example resolves to this host itself, 127.0.1.1: check /etc/hosts";
    }));
}

TEST_F(ConnectionInRealTime, AConnectionThatBreaksIsSeenOnce) {
    TcpPort{{"127.0.0.1", port}, "a test"}.serve(peer);
    Connection connection = connect("127.0.0.1");
    ASSERT_TRUE(hears(connection));
    peer.close();
    EXPECT_TRUE(eventually([&] { return connection.observe(); }));
    EXPECT_FALSE(connection.observe());
}

TEST_F(ConnectionInRealTime, TheLastHeartbeatOfAPeerIsReadAfterTheBreak) {
    const tests::RawListener listener{port};
    purpose = {zmq::socket_type::sub, set_subscriber_options};
    Connection connection = connect("127.0.0.1");
    {
        tests::RawPeer other_end = listener.accept();
        ASSERT_TRUE(other_end.shake_hands("PUB"));
        ASSERT_TRUE(comes_up(connection));
        other_end.say(tests::zmtp_frame_head(3) + "bye");
    }
    ASSERT_TRUE(eventually([&] { return connection.observe(); }));
    zmq::message_t frame;
    EXPECT_EQ(connection.read(frame), Read::message);
}

TEST_F(ConnectionInRealTime, APeerThatIsAnotherOneIsTriedAgainUntilItIsTheRightOne) {
    // Refuses in plain text whoever comes in plain text.
    peer.set(zmq::sockopt::plain_server, true);
    TcpPort{{"127.0.0.1", port}, "a test"}.serve(peer);
    Connection connection = connect("127.0.0.1");
    ASSERT_TRUE(eventually([&] { return !turn(connection) && refusals.of("handshakes_failed") > 0; }));
    EXPECT_NE(connection.hindrance().text, "");
    peer = zmq::socket_t{context, zmq::socket_type::dealer};
    bind_tcp_soon(peer);
    ASSERT_TRUE(comes_up(connection));
    EXPECT_EQ(connection.hindrance().text, "");
    EXPECT_EQ(connection.deadline(), protocol::never);
}

TEST_F(ConnectionInRealTime, AWayThatIsNoneAnyMoreIsLeft) {
    TcpPort{{"127.0.0.1", port}, "a test"}.serve(peer);
    Connection connection = connect("127.0.0.1");
    ASSERT_TRUE(hears(connection));
    const KeyPair own;
    connection.change_keys({Way{}, Way{"another"}}, &own);
    EXPECT_TRUE(connection.is_up());
    connection.change_keys({}, nullptr);
    EXPECT_FALSE(connection.is_up());
    connection.change_keys({Way{}}, nullptr);
    EXPECT_TRUE(hears(connection));
}

TEST_F(ConnectionInRealTime, TheHandshakeOfAClosedAttemptDoesNotCount) {
    TcpPort{{"127.0.0.1", port}, "a test"}.serve(peer);
    Connection connection = connect("127.0.0.1");
    ASSERT_TRUE(hears_unobserved(connection));
    const protocol::Time later = clock_now() + 1h;
    connection.begin_anew(later);
    EXPECT_FALSE(connection.observe());
    EXPECT_FALSE(connection.is_up());
    EXPECT_EQ(connection.deadline(), later);
}

TEST_F(ConnectionInRealTime, TheHandshakeOfAClosedAttemptDoesNotCountForTheNextOne) {
    TcpPort{{"127.0.0.1", port}, "a test"}.serve(peer);
    Connection connection = connect("127.0.0.1");
    ASSERT_TRUE(hears_unobserved(connection));
    connection.move_to({"127.0.0.1", tests::free_port()});
    (void)connection.observe();
    EXPECT_FALSE(connection.is_up());
    EXPECT_NE(connection.deadline(), protocol::never);
}

TEST_F(ConnectionInRealTime, DialsAgainAfterAFrameThatIsTooLarge) {
    const tests::RawListener listener{port};
    Connection connection = connect("127.0.0.1");
    tests::RawPeer first = listener.accept();
    ASSERT_TRUE(first.shake_hands("DEALER"));
    ASSERT_TRUE(comes_up(connection));
    first.say(tests::zmtp_frame_head(1U << 20U));  // ZeroMQ hangs up.
    ASSERT_TRUE(eventually([&] { return connection.observe(); }));
    ASSERT_NE(connection.deadline(), protocol::never);
    connection.keep_deadline(connection.deadline());
    tests::RawPeer second = listener.accept();
    ASSERT_TRUE(second.shake_hands("DEALER"));
    EXPECT_TRUE(comes_up(connection));
}

TEST_F(ConnectionInRealTime, PutsNoLimitOnADescriptorThatIsClosedByNow) {
    const tests::RawListener listener{port};
    Connection connection = connect("127.0.0.1");
    tests::RawPeer other_end = listener.accept();
    ASSERT_TRUE(other_end.shake_hands("DEALER"));
    other_end.say(tests::zmtp_frame_head(1U << 20U));  // ZeroMQ hangs up.
    ASSERT_TRUE(other_end.is_hung_up_on());
    const std::size_t watched = watched_from(0);
    (void)connection.observe();
    EXPECT_EQ(watched_from(0), watched);
}

}  // namespace
}  // namespace bellwether::node
