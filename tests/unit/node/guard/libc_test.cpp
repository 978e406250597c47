#include <array>
#include <cerrno>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/guard/read_limit.hpp"

namespace bellwether::node {
namespace {

// As libzmq does, which is not built with our sources.
TEST(TheFunctionsOfTheCLibrary, AreReplacedForEveryCaller) {
    std::array<int, 2> pair{};
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair.data()), 0);
    watch_own_reads(pair[0], 10);
    std::array<char, 100> text{};
    ASSERT_EQ(::send(pair[1], text.data(), text.size(), 0), 100);
    ssize_t all = 0;
    for (ssize_t got = 0; (got = ::recv(pair[0], text.data(), text.size(), 0)) > 0; all += got) {
    }
    EXPECT_EQ(errno, EAGAIN);
    EXPECT_LT(all, 100) << "recv() keeps the limit";
    EXPECT_TRUE(is_full(pair[0]));
    ::close(pair[0]);
    EXPECT_FALSE(is_full(pair[0])) << "close() forgets it";
    ::close(pair[1]);
}

}  // namespace
}  // namespace bellwether::node
