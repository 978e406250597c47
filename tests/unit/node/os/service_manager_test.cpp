#include "node/os/service_manager.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <cstring>

#include <gtest/gtest.h>

#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

// The place of a service manager: a socket to be told things on.
class AServiceManager : public ::testing::Test {
protected:
    void SetUp() override {
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        const std::string path = (directory_.path() / "notify").string();
        std::memcpy(address.sun_path, path.data(), path.size());
        ASSERT_EQ(::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
        ::setenv("NOTIFY_SOCKET", path.c_str(), 1);
    }
    void TearDown() override {
        for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) ::unsetenv(name);
    }
    [[nodiscard]] std::string heard() const {
        std::array<char, 256> text{};
        const ssize_t size = ::recv(socket_.get(), text.data(), text.size(), MSG_DONTWAIT);
        return {text.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
    }

    tests::TemporaryDirectory directory_;
    Descriptor socket_{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
};

TEST_F(AServiceManager, IsToldWordForWord) {
    const ServiceManager supervisor;
    supervisor.tell("READY=1");
    EXPECT_EQ(heard(), "READY=1");
    EXPECT_FALSE(supervisor.watchdog().has_value());
}

TEST_F(AServiceManager, ExpectsSignsOfLifeOnlyFromTheProcessThatItNames) {
    ::setenv("WATCHDOG_USEC", "3000000", 1);
    EXPECT_EQ(ServiceManager{}.watchdog(), std::chrono::seconds{3});
    ::setenv("WATCHDOG_PID", std::to_string(::getpid() + 1).c_str(), 1);
    EXPECT_FALSE(ServiceManager{}.watchdog().has_value());
}

TEST_F(AServiceManager, IsNotMisreadAndSaysWhyItsWatchdogIsNotFed) {
    const auto names = [](const char* word) { return ServiceManager{}.warning().value_or("").contains(word); };
    for (const char* interval : {"10s", "10", "1e7", "-1", " 3000000", "infinity", "18446744073709551615"}) {
        ::setenv("WATCHDOG_USEC", interval, 1);
        EXPECT_FALSE(ServiceManager{}.watchdog()) << interval;
        EXPECT_TRUE(names("WATCHDOG_USEC is")) << interval;
    }
    ::setenv("WATCHDOG_USEC", "3000000", 1);
    for (const std::string& pid : {std::to_string(::getpid()) + 'x', std::to_string(::getppid()), std::string{"$$"}}) {
        ::setenv("WATCHDOG_PID", pid.c_str(), 1);
        EXPECT_FALSE(ServiceManager{}.watchdog()) << pid;
        EXPECT_TRUE(names("WATCHDOG_PID")) << pid;
    }
    ::setenv("WATCHDOG_PID", std::to_string(::getpid()).c_str(), 1);
    EXPECT_FALSE(ServiceManager{}.warning());
    ::unsetenv("NOTIFY_SOCKET");
    EXPECT_TRUE(names("NOTIFY_SOCKET"));
    ::setenv("WATCHDOG_USEC", "0", 1);
    EXPECT_FALSE(ServiceManager{}.warning());
}

TEST_F(AServiceManager, IsToldNothingUnlessItNamesItsSocket) {
    ::unsetenv("NOTIFY_SOCKET");
    ServiceManager{}.tell("READY=1");
    EXPECT_EQ(heard(), "");
}

}  // namespace
}  // namespace bellwether::node
