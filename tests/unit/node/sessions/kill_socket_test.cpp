#include "node/sessions/kill_socket.hpp"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <poll.h>

#include "node/http/listener.hpp"
#include "node/os/descriptor_passing.hpp"
#include "node/os/unix_address.hpp"
#include "tests/support/session_registry.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

class AKillSocket : public tests::ASessionRegistry {
protected:
    AKillSocket() {
        kill_socket_.serve(listen_at(path_));
        registry.perform(protocol::TellSession{holder_, protocol::session::Granted{.token = {1001}}});
    }

    Descriptor wire_for(std::string_view line) {
        const UnixAddress address{path_.native()};
        Descriptor wire{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
        EXPECT_EQ(::connect(wire.get(), address.get(), address.size()), 0);
        EXPECT_EQ(::write(wire.get(), line.data(), line.size()), std::ssize(line));
        while (is_readable(kill_socket_.fd())) {
            for (KillSocket::Named& named : kill_socket_.take()) registry.attach(std::move(named));
        }
        return wire;
    }

    static bool is_readable(int fd) {
        pollfd item{.fd = fd, .events = POLLIN, .revents = 0};
        return ::poll(&item, 1, 0) == 1;
    }
    static bool has_tripped(const Descriptor& wire) { return is_readable(wire.get()); }

    tests::TemporaryDirectory directory_;
    std::filesystem::path path_ = directory_.path() / "kill.sock";
    KillSocket kill_socket_{CommandAccess{::geteuid(), ::getegid(), ""}};
    protocol::SessionId holder_ = join(alice, ourselves());
};

TEST_F(AKillSocket, HoldsAWireUntilTheTimeOfItsSessionIsOver) {
    const Descriptor wire = wire_for("default 1001\n");
    registry.perform(protocol::TellSession{holder_, protocol::session::Revoke{.token = {1001}}});
    EXPECT_FALSE(has_tripped(wire));
    registry.perform(protocol::KillHeld{holder_});
    EXPECT_TRUE(has_tripped(wire));
    EXPECT_TRUE(has_tripped(wire_for("default 1001\n"))) << "one that comes too late";
}

TEST_F(AKillSocket, TripsItWhenTheSessionIsOver) {
    const Descriptor wire = wire_for("default 1001\n");
    registry.perform(protocol::SessionOver{holder_});
    EXPECT_TRUE(has_tripped(wire));
}

TEST_F(AKillSocket, TripsOneThatNamesNoHolderAndLeavesTheRightOneAlone) {
    const Descriptor right = wire_for("default 1001\n");
    for (const char* line : {"default 1002\n", "other 1001\n", "default 0\n", "default\n", "\xff\n"}) {
        EXPECT_TRUE(has_tripped(wire_for(line))) << line;
    }
    EXPECT_FALSE(has_tripped(right));
}

TEST(AKillWire, ClosesWhatWasSentThroughItAlsoWhileAChildHasACopyOfIt) {
    std::array<int, 2> pair{};
    std::array<int, 2> pipe{};
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair.data()), 0);
    ASSERT_EQ(::pipe2(pipe.data(), O_CLOEXEC | O_NONBLOCK), 0);
    const Descriptor ours{pair[0]};
    const Descriptor reading{pipe[0]};
    const Descriptor copy_of_a_child{::dup(pair[1])};
    KillWire wire{Descriptor{pair[1]}};
    ASSERT_TRUE(send_with_descriptor(ours.get(), "\n", Descriptor{pipe[1]}.get()));
    char byte = 0;
    EXPECT_EQ(::read(reading.get(), &byte, 1), -1);
    wire = {};
    EXPECT_EQ(::read(reading.get(), &byte, 1), 0);
}

TEST_F(AKillSocket, KeepsALimitedNumberThatSayNothing) {
    std::vector<Descriptor> silent(257);
    for (Descriptor& wire : silent) wire = wire_for("");
    EXPECT_TRUE(has_tripped(silent[0]));
    EXPECT_FALSE(has_tripped(silent[1]));
}

}  // namespace
}  // namespace bellwether::node
