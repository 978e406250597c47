#include "node/sessions/process_status.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <unistd.h>
#include <zmq.hpp>

#include "tests/support/mesh_sockets.hpp"
#include "tests/support/no_descriptors.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/sleeper.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using tests::Sleeper;

std::uint32_t own_pid() { return static_cast<std::uint32_t>(::getpid()); }

TEST(PeerAddress, NamesUserAndProcess) {
    EXPECT_EQ(parse_peer_address("localhost:1000:100:4711"), (PeerProcess{.pid = 4711, .uid = 1000, .gid = 100}));
    EXPECT_EQ(parse_peer_address(":0:0:1"), (PeerProcess{.pid = 1, .uid = 0, .gid = 0}));
}

TEST(PeerAddress, ThatIsNoneNamesNobody) {
    for (const auto* const address : {"", "localhost", "10.0.0.1", "a:1:2", "a:1:2:x", "a:1:2:3:4", "a:1:2:-3"}) {
        EXPECT_EQ(parse_peer_address(address), PeerProcess{}) << address;
        EXPECT_NE(parse_peer_address(address).uid, 0U) << "nobody must not look like root";
    }
}

// A message of this process, as it comes through an ipc socket.
class SenderOfAMessage : public ::testing::Test {
protected:
    SenderOfAMessage() {
        receiver.set(zmq::sockopt::rcvtimeo, tests::patience_ms);
        receiver.bind(endpoint);
    }

    zmq::message_t received_from(zmq::socket_t& sender) {
        sender.set(zmq::sockopt::linger, tests::patience_ms);
        sender.connect(endpoint);
        sender.send(zmq::str_buffer("hello"));
        zmq::message_t message;
        EXPECT_TRUE(receiver.recv(message));
        return message;
    }

    const tests::TemporaryDirectory directory;
    const std::string endpoint = "ipc://" + (directory.path() / "socket").string();
    zmq::context_t context;
    zmq::socket_t receiver{context, zmq::socket_type::pull};
};

TEST_F(SenderOfAMessage, IsInAllTheGroupsThatTheKernelSays) {
    zmq::socket_t sender{context, zmq::socket_type::push};
    const zmq::message_t message = received_from(sender);
    EXPECT_EQ(sender_of(message), (PeerProcess{.pid = own_pid(), .uid = ::geteuid(), .gid = ::getegid()}));
    std::vector<gid_t> expected(static_cast<std::size_t>(::getgroups(0, nullptr)));
    ASSERT_EQ(::getgroups(static_cast<int>(expected.size()), expected.data()), static_cast<int>(expected.size()));
    expected.push_back(::getegid());
    EXPECT_THAT(groups_of_sender(message), ::testing::UnorderedElementsAreArray(expected));
}

TEST_F(SenderOfAMessage, IsInNoGroupOnceTheConnectionIsGone) {
    std::optional<zmq::socket_t> sender{std::in_place, context, zmq::socket_type::push};
    const zmq::message_t message = received_from(*sender);
    sender.reset();
    EXPECT_TRUE(tests::eventually([&] { return groups_of_sender(message).empty(); }));
}

TEST(ProcessStatus, IsReadFromProc) {
    const auto status = parse_process_status("Name:\tdd\nPPid:\t12\nUid:\t1000\t0\t0\t0\nNSpid:\t13\t1\n");
    ASSERT_TRUE(status);
    EXPECT_EQ(status->parent, 12U);
    EXPECT_EQ(status->uid, 1000U);
    EXPECT_EQ(status->effective_uid, 0U);
    EXPECT_TRUE(status->is_nested);
    EXPECT_FALSE(parse_process_status(""));
    EXPECT_FALSE(parse_process_status("Name:\tdd\nPPid:\t12\n"));
    EXPECT_FALSE(parse_process_status("Name:\tdd\nPPid:\tx\nUid:\t1\t1\t1\t1\n"));
}

TEST(ProcessStatus, OfAProcessThatRunsHere) {
    const Sleeper child;
    const auto status = status_of_process(child.pid());
    ASSERT_TRUE(status);
    EXPECT_EQ(status->parent, own_pid());
    EXPECT_EQ(status->uid, ::getuid());
}

TEST(Descent, OfAChildIsKnownAndOfAParentOrOneselfIsNone) {
    Sleeper child;
    EXPECT_EQ(descent_of(child.pid(), own_pid(), ::getuid()), Descent::proven);
    EXPECT_EQ(descent_of(own_pid(), child.pid(), ::getuid()), Descent::none);
    EXPECT_EQ(descent_of(own_pid(), own_pid(), ::getuid()), Descent::none);
    EXPECT_EQ(descent_of(1, own_pid(), ::getuid()), Descent::none);
    const Sleeper sibling;
    EXPECT_EQ(descent_of(child.pid(), sibling.pid(), ::getuid()), Descent::none);
}

TEST(Descent, ReachesOverGenerations) {
    EXPECT_EQ(descent_of(own_pid(), static_cast<std::uint32_t>(::getppid()), ::getuid()), Descent::proven);
    const Sleeper grandchild;
    EXPECT_EQ(descent_of(grandchild.pid(), static_cast<std::uint32_t>(::getppid()), ::getuid()), Descent::proven);
}

TEST(Descent, UnderAnotherUserIsNone) {
    const Sleeper child;
    EXPECT_EQ(descent_of(child.pid(), own_pid(), ::getuid() + 1), Descent::none);
}

TEST(Descent, OfTheDeadIsUnknown) {
    Sleeper child;
    child.kill();
    child.reap();
    EXPECT_EQ(descent_of(child.pid(), own_pid(), ::getuid()), Descent::unknown);
}

TEST(Descent, IsUnknownWithoutAFreeDescriptor) {
    const Sleeper child;
    ASSERT_EQ(descent_of(child.pid(), own_pid(), ::getuid()), Descent::proven);
    const tests::NoDescriptors none;
    EXPECT_EQ(descent_of(child.pid(), own_pid(), ::getuid()), Descent::unknown);
}

TEST_F(SenderOfAMessage, HasItsGroupsWithoutAFreeDescriptor) {
    zmq::socket_t sender{context, zmq::socket_type::push};
    const zmq::message_t message = received_from(sender);
    const std::vector<gid_t> groups = [&] {
        const tests::NoDescriptors none;
        return groups_of_sender(message);
    }();
    EXPECT_THAT(groups, ::testing::Contains(::getegid()));
}

// In some rounds the process ends after its file was opened, and before that is read.
TEST(ProcessStatus, IsMissingWheneverTheProcessEnds) {
    for (int round = 0; round < 100; ++round) {
        Sleeper child;
        const std::uint32_t pid = child.pid();
        const std::jthread parent{[&] {
            child.kill();
            child.reap();
        }};
        ASSERT_NO_THROW(while (status_of_process(pid) && start_of_process(pid)){});
    }
}

}  // namespace
}  // namespace bellwether::node
