#include "node/local/control_socket.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <unistd.h>

#include "protocol/local/session_codec.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using protocol::ControlReply;
using protocol::ControlRequest;
using tests::eventually;

class ControlSocketInItsDirectory : public ::testing::Test {
protected:
    ControlSocketInItsDirectory() {
        control.guard_with(limiter);
        control.bind(endpoint);
    }

    zmq::socket_t client(zmq::socket_type type, const std::string& own_name = "") {
        zmq::socket_t socket{context, type};
        socket.set(zmq::sockopt::linger, 0);
        if (!own_name.empty()) socket.set(zmq::sockopt::routing_id, own_name);
        socket.connect(endpoint);
        return socket;
    }

    void turn() {
        (void)control.receive();
        control.deliver([this](ControlSocket::Heard&& heard) {
            if (auto* asked = std::get_if<ControlSocket::Asked>(&heard)) requests.push_back(std::move(*asked));
            if (auto* spoken = std::get_if<ControlSocket::Spoken>(&heard)) words.push_back(std::move(*spoken));
            if (std::holds_alternative<ControlSocket::Closed>(heard)) words_at_close = words.size();
        });
    }

    std::optional<ControlReply> reply_to(zmq::socket_t& socket) {
        zmq::message_t frame;
        const bool came = eventually([&] {
            turn();
            return socket.recv(frame, zmq::recv_flags::dontwait).has_value();
        });
        if (!came || frame.more()) return std::nullopt;
        return protocol::decode_reply({frame.data<std::byte>(), frame.size()});
    }

    const tests::TemporaryDirectory directory;
    const std::string endpoint = "ipc://" + (directory.path() / "control.sock").string();
    zmq::context_t context;
    Refusals refusals;
    ControlSocket control{context, refusals, {::geteuid(), ::getegid(), ""}};
    ConnectionLimiter limiter{context, refusals};
    std::vector<ControlSocket::Asked> requests;
    std::vector<ControlSocket::Spoken> words;
    std::size_t words_at_close = 0;
};

// The server asks between two turns whether the loop keeps up.
TEST_F(ControlSocketInItsDirectory, TakesOneBundleInATurn) {
    auto socket = client(zmq::socket_type::dealer);
    const auto frame = protocol::session::encode_bundle({.incarnation = {1}, .sessions = {1, 2, 3}});
    for (int i = 0; i < 10; ++i) socket.send(zmq::buffer(frame));
    int all = 0;
    int most = 0;
    ASSERT_TRUE(eventually([&] {
        int now = 0;
        (void)control.receive();
        control.deliver([&](ControlSocket::Heard&& heard) {
            if (std::holds_alternative<ControlSocket::Listed>(heard)) ++now;
        });
        all += now;
        most = std::max(most, now);
        return all == 10;
    }));
    EXPECT_EQ(most, 1);
}

TEST_F(ControlSocketInItsDirectory, AnswersDealerAndReqInTheirOwnForm) {
    for (const auto type : {zmq::socket_type::dealer, zmq::socket_type::req}) {
        requests.clear();
        auto socket = client(type);
        const ControlRequest asked{.id = 5, .type = "status", .election = {}, .target = "", .hold = {}};
        socket.send(zmq::buffer(protocol::encode_request(asked)));
        ASSERT_TRUE(eventually([&] {
            turn();
            return !requests.empty();
        }));
        EXPECT_EQ(requests.front().request, asked);
        const ControlReply answer{.id = 5, .done = true, .reason = "", .text = "yes"};
        control.reply(requests.front().caller, protocol::encode_reply(answer));
        EXPECT_EQ(reply_to(socket), answer);
    }
}

TEST_F(ControlSocketInItsDirectory, RefusesWhatIsNoRequestWithASentence) {
    auto socket = client(zmq::socket_type::dealer);
    socket.send(zmq::str_buffer("hello"));
    const auto reply = reply_to(socket);
    ASSERT_TRUE(reply);
    EXPECT_FALSE(reply->done);
    EXPECT_EQ(reply->reason, "bad_request");
    EXPECT_FALSE(reply->text.empty());
    EXPECT_TRUE(requests.empty());
    EXPECT_EQ(refusals.of("requests_refused"), 1U);
}

// As some libraries do unless they are told otherwise.
TEST_F(ControlSocketInItsDirectory, TellsAClientThatNamesItselfWhatIsWrongWithThat) {
    for (const auto type : {zmq::socket_type::dealer, zmq::socket_type::req}) {
        auto socket = client(type, type == zmq::socket_type::req ? "a name" : "another name");
        const ControlRequest asked{.id = 7, .type = "status", .election = {}, .target = "", .hold = {}};
        socket.send(zmq::buffer(protocol::encode_request(asked)));
        const auto reply = reply_to(socket);
        ASSERT_TRUE(reply);
        EXPECT_EQ(reply->id, 7U);
        EXPECT_EQ(reply->reason, "bad_request");
        EXPECT_THAT(reply->text, ::testing::HasSubstr("ZMQ_ROUTING_ID"));
    }
    EXPECT_TRUE(requests.empty());
}

TEST_F(ControlSocketInItsDirectory, IgnoresARequestOfManyParts) {
    auto socket = client(zmq::socket_type::dealer);
    for (int i = 0; i < 10; ++i) socket.send(zmq::str_buffer("x"), zmq::send_flags::sndmore);
    socket.send(zmq::str_buffer("x"), zmq::send_flags::none);
    EXPECT_TRUE(eventually([&] {
        turn();
        return refusals.of("local_parts_refused") == 1;
    }));
    EXPECT_TRUE(requests.empty());
}

TEST_F(ControlSocketInItsDirectory, ASessionSpeaksOnTheSameSocket) {
    auto socket = client(zmq::socket_type::dealer);
    const protocol::session::Campaign campaign{.election = *protocol::ElectionName::parse("jobs")};
    socket.send(zmq::buffer(protocol::session::encode(campaign)));
    ASSERT_TRUE(eventually([&] {
        turn();
        return !words.empty();
    }));
    EXPECT_EQ(std::get<protocol::session::FromProcess>(words.front().words), protocol::session::FromProcess{campaign});
    EXPECT_EQ(words.front().process,
              (PeerProcess{.pid = static_cast<std::uint32_t>(::getpid()), .uid = ::geteuid(), .gid = ::getegid()}));
    EXPECT_TRUE(requests.empty());
}

TEST_F(ControlSocketInItsDirectory, WhatIsWrongWithTheWordsOfASessionIsHandedOn) {
    auto socket = client(zmq::socket_type::dealer);
    socket.send(zmq::buffer(protocol::session::encode(protocol::session::Holds{.pid = 0})));
    ASSERT_TRUE(eventually([&] {
        turn();
        return !words.empty();
    }));
    EXPECT_TRUE(std::holds_alternative<protocol::BadRequest>(words.front().words));
}

// Within a process the kernel does not say who speaks, and that is as good as a stranger.
class ControlSocketForStrangers : public ControlSocketInItsDirectory {
protected:
    ControlSocketForStrangers() { control.bind("inproc://control"); }

    zmq::socket_t stranger() {
        zmq::socket_t socket{context, zmq::socket_type::dealer};
        socket.set(zmq::sockopt::linger, 0);
        socket.connect("inproc://control");
        return socket;
    }
};

TEST_F(ControlSocketForStrangers, TakesNoCommandAndSaysWhoMay) {
    auto socket = stranger();
    for (const char* type : {"stepdown", "transfer", "drain", "undrain", "reload"}) {
        socket.send(
            zmq::buffer(protocol::encode_request({.id = 5, .type = type, .election = {}, .target = "", .hold = {}})));
        const auto reply = reply_to(socket);
        ASSERT_TRUE(reply) << type;
        EXPECT_EQ(reply->id, 5U);
        EXPECT_FALSE(reply->done) << type;
        EXPECT_EQ(reply->reason, "forbidden") << type;
        EXPECT_NE(reply->text.find("may only watch"), std::string::npos) << reply->text;
    }
    EXPECT_TRUE(requests.empty());
    EXPECT_EQ(refusals.of("commands_forbidden"), 5U);
    EXPECT_EQ(refusals.of("requests_refused"), 0U);
}

TEST_F(ControlSocketForStrangers, BeginsNoSession) {
    auto socket = stranger();
    socket.send(zmq::buffer(protocol::session::encode(protocol::session::Campaign{})));
    ASSERT_TRUE(eventually([&] {
        turn();
        return !words.empty();
    }));
    EXPECT_TRUE(std::holds_alternative<Forbidden>(words.front().words));
    EXPECT_EQ(refusals.of("commands_forbidden"), 1U);
}

TEST_F(ControlSocketForStrangers, TellsTheStatus) {
    auto socket = stranger();
    socket.send(
        zmq::buffer(protocol::encode_request({.id = 5, .type = "status", .election = {}, .target = "", .hold = {}})));
    EXPECT_TRUE(eventually([&] {
        turn();
        return !requests.empty();
    }));
    EXPECT_EQ(refusals.of("commands_forbidden"), 0U);
}

// Else a process that resigns and closes would be waited for.
TEST_F(ControlSocketInItsDirectory, TellsOfAClosedConnectionAfterItsLastMessage) {
    auto socket = client(zmq::socket_type::dealer);
    socket.set(zmq::sockopt::linger, -1);
    socket.send(zmq::buffer(protocol::session::encode(protocol::session::Alive{})));
    ASSERT_TRUE(eventually([&] {
        turn();
        return !words.empty();
    }));
    socket.send(zmq::buffer(protocol::session::encode(protocol::session::Resign{})));
    socket.close();
    ASSERT_TRUE(eventually([&] {
        control.reply(words.front().caller, protocol::encode_reply({}));
        return refusals.of("replies_dropped") > 0;
    }));
    EXPECT_TRUE(eventually([&] {
        control.reply(words.front().caller, protocol::encode_reply({}));
        turn();
        return words_at_close > 0;
    }));
    EXPECT_EQ(words_at_close, 2U);
}

TEST_F(ControlSocketInItsDirectory, DropsAReplyToACallerThatHasGone) {
    control.reply(12345, protocol::encode_reply({}));
    EXPECT_EQ(refusals.of("replies_dropped"), 1U);
}

}  // namespace
}  // namespace bellwether::node
