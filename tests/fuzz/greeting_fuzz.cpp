// What a stranger sends before any key is asked for, as libzmq gets it through the guard. The first byte is the size
// of a read, the second the limit of the connection, and the rest is sent.
#include <algorithm>
#include <array>
#include <chrono>
#include <vector>

#include <sys/socket.h>

#include "node/guard/account.hpp"
#include "node/guard/read_limit.hpp"
#include "node/guard/zmtp_greeting.hpp"
#include "node/os/descriptor.hpp"
#include "tests/fuzz/target.hpp"

namespace {

using namespace bellwether;
using fuzz::require;
using node::Greeting;
using Bytes = std::span<const std::byte>;

struct Judgement {
    Greeting greeting = Greeting::incomplete;
    std::size_t after{};  // Bytes.
};

// The network cuts the bytes anywhere, so more of them must never change a judgement.
Judgement judged(Bytes sent) {
    Judgement first;
    for (std::size_t size = 0; size <= sent.size(); ++size) {
        const Greeting greeting = node::judge_greeting(sent.first(size));
        if (first.greeting == Greeting::incomplete) first = {greeting, size};
        require(greeting == first.greeting, "a judgement changes with later bytes");
        require(greeting != Greeting::incomplete || size < node::max_greeting_bytes, "a greeting without an end");
    }
    return first;
}

struct Passed {
    std::vector<std::byte> bytes;
    bool is_refused{};
    bool is_full{};
};

Passed through_the_guard(Bytes sent, std::size_t at_a_time, const node::ReadLimits& limits) {
    std::array<int, 2> ends{};
    require(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0, "no sockets");
    const node::Descriptor stranger{ends[0]};
    const node::Descriptor guarded{ends[1]};
    require(::send(ends[0], sent.data(), sent.size(), 0) == std::ssize(sent), "the input is too long");
    ::shutdown(ends[0], SHUT_WR);
    node::limit_reads_of_listener(ends[0], limits);
    node::watch_reads(ends[1], ends[0]);

    Passed passed;
    std::vector<std::byte> block(at_a_time);
    for (ssize_t got = 1; got > 0;) {
        node::reads_are_processed();
        got = node::receive_watched(ends[1], block.data(), block.size(), 0);
        passed.is_refused = got < 0 && errno == node::greeting_refused;
        passed.bytes.insert(passed.bytes.end(), block.begin(), block.begin() + std::max<ssize_t>(got, 0));
    }
    passed.is_full = node::is_full(ends[1]);
    for (const int end : ends) node::forget_reads(end);
    return passed;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size < 2) return 0;
    const Bytes sent = fuzz::bytes_of(data, size).subspan(2);
    const Judgement judgement = judged(sent);
    const node::ReadLimits limits{.unaccounted = 8 * std::int64_t{data[1]}, .at_once = data[1] % 2 == 0 ? 0 : 16};
    const auto began = node::ByteAccount::Clock::now();
    const Passed passed = through_the_guard(sent, std::size_t{1} + data[0], limits);
    const auto took = std::chrono::ceil<std::chrono::milliseconds>(node::ByteAccount::Clock::now() - began);
    const std::int64_t pings = 1 + took.count() * node::ByteAccount::pings_per_second / 1000;

    require(std::ranges::equal(passed.bytes, sent.first(passed.bytes.size())), "the guard changes bytes");
    require(limits.unaccounted == 0 || std::ssize(passed.bytes) <= limits.unaccounted + 1 + pings,
            "more is read than the limit allows");
    if (judgement.greeting == Greeting::refused) {
        require(passed.bytes.size() < judgement.after, "libzmq gets the whole of a greeting that is refused");
        require(passed.is_refused || passed.is_full, "a refused connection goes on");
    } else {
        require(!passed.is_refused, "a harmless greeting is refused");
        require(passed.is_full || passed.bytes.size() == sent.size(), "bytes are held back");
    }
    return 0;
}
