#include "node/config/values.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;

std::string refusal(std::string_view text) {
    const auto parsed = parse_duration(text);
    return parsed ? "" : parsed.error().why;
}

TEST(Durations, AreAWholeNumberAndAUnit) {
    EXPECT_EQ(parse_duration("50ms").value(), 50ms);
    EXPECT_EQ(parse_duration("2s").value(), 2s);
    EXPECT_EQ(parse_duration("0s").value(), 0s);
    EXPECT_EQ(parse_duration("7ns").value(), 7ns);
    EXPECT_EQ(parse_duration("7us").value(), 7us);
    EXPECT_EQ(parse_duration("3m").value(), 3min);
    EXPECT_EQ(parse_duration("24h").value(), 24h);
}

TEST(Durations, MayBeWrittenAsForGoAndSystemd) {
    const std::vector<std::pair<const char*, protocol::Duration>> cases{
        {"0", 0s},           {"1m30s", 90s},           {"5min", 5min},
        {"1h 30min", 90min}, {"2 hours", 2h},          {"1.5s", 1500ms},
        {".25d", 6h},        {"1w1d", 192h},           {"10sec", 10s},
        {"3\u00b5s", 3us},   {"1h0m0.001s", 1h + 1ms}, {"0.1234567899s", 123'456'789ns}};
    for (const auto& [text, duration] : cases) EXPECT_EQ(parse_duration(text).value(), duration) << text;
}

TEST(Durations, WithoutAUnitAreRefusedWithTheStringsThatWouldBeRight) {
    EXPECT_EQ(refusal("50"), R"(has no unit: write "50ms" or "50s")");
    EXPECT_EQ(refusal("0.5"), R"(has no unit: write "0.5ms" or "0.5s")");
    EXPECT_EQ(refusal("1h30"), R"(has no unit after its last number, as in "1m30s")");
}

TEST(Durations, OfAnyOtherFormAreRefused) {
    for (const char* text : {"", "ms", ".s", "1,5s", "1.2.3s", "1 2s", "30s1m", "1m1m", "1m-5s", "-5ms", "+5ms", " 5ms",
                             "5MS", "5M", "1y", "0x5s", "1e3s"}) {
        EXPECT_NE(refusal(text), "") << text;
    }
}

TEST(Durations, ThatNoClockCanHoldAreRefused) {
    EXPECT_EQ(refusal("99999999999999999999ns"), "is too long");
    EXPECT_EQ(refusal("2562048h"), "is too long");
    EXPECT_EQ(refusal("9223372036854775807s"), "is too long");
    EXPECT_EQ(refusal("2562047h48m"), "is too long");
    EXPECT_EQ(refusal("2562047.9h"), "is too long");
    EXPECT_EQ(refusal("9223372036854775807ns"), "");
}

TEST(Durations, AreShownInTheLargestUnitThatLeavesThemWhole) {
    EXPECT_EQ(to_text(0ns), "0s");
    EXPECT_EQ(to_text(300ms), "300ms");
    EXPECT_EQ(to_text(12500us), "12500us");
    EXPECT_EQ(to_text(60s), "1m");
    EXPECT_EQ(to_text(24h), "24h");
    EXPECT_EQ(to_text(90s), "90s");
}

TEST(Durations, AreReadBackAsTheyAreShown) {
    for (std::int64_t ns = 1; ns < std::int64_t{1} << 60; ns = ns * 3 + 1) {
        EXPECT_EQ(parse_duration(to_text(protocol::Duration{ns})).value().count(), ns);
    }
}

// As it is read back, or why not.
std::string read(std::string_view text) {
    const auto parsed = parse_endpoint(text);
    return parsed ? parsed->str() : parsed.error().why;
}

std::string bound(std::string_view text) {
    const auto parsed = parse_bind(text);
    return parsed ? parsed->str() : parsed.error().why;
}

TEST(Endpoints, AreAnAddressOrAHostNameAndAPort) {
    EXPECT_EQ(read("tcp://127.0.0.1:7101"), "tcp://127.0.0.1:7101");
    EXPECT_EQ(read("tcp://db-1.example.org:1"), "tcp://db-1.example.org:1");
    EXPECT_EQ(read("tcp://[::1]:65535"), "tcp://[::1]:65535");
    EXPECT_EQ(read("tcp://db1.example.org.:7101"), "tcp://db1.example.org.:7101");
    EXPECT_EQ(parse_endpoint("tcp://[::1]:7101").value(), (Endpoint{"::1", 7101}));
}

TEST(Endpoints, OfOneIPv6AddressAreEqualHoweverItIsWritten) {
    EXPECT_EQ(read("tcp://[FE80:0:0::0001]:7101"), read("tcp://[fe80::1]:7101"));
}

TEST(Endpoints, OfAnyOtherFormAreRefusedWithTheReason) {
    EXPECT_EQ(read("127.0.0.1:7101"), "does not begin with tcp://, as in \"tcp://10.0.0.1:7101\"");
    EXPECT_EQ(read("ipc:///run/x"), "does not begin with tcp://, as in \"tcp://10.0.0.1:7101\"");
    EXPECT_EQ(read("tcp://127.0.0.1"), "has no port, as in \"tcp://10.0.0.1:7101\"");
    EXPECT_EQ(read("tcp://[::1]"), "has no port, as in \"tcp://10.0.0.1:7101\"");
    EXPECT_EQ(read("tcp://127.0.0.1:7101/"), "continues after the port: remove \"/\"");
    for (const char* text : {"tcp://h:0", "tcp://h:65536", "tcp://h:", "tcp://h:*", "tcp://h:-1", "tcp://h:1x"}) {
        EXPECT_EQ(read(text), "needs a port from 1 to 65535") << text;
    }
    for (const char* text : {"tcp://:1", "tcp://::1:1", "tcp://[]:1", "tcp://[127.0.0.1]:1", "tcp://[fe80::1%eth0]:1",
                             "tcp://10.0.0.300:1", "tcp://1.2.3:1", "tcp://a b:1", "tcp://.a:1", "tcp://-a:1",
                             "tcp://.:1", "tcp://10.0.0.1.:1"}) {
        EXPECT_EQ(read(text), "has no IPv4 address, IPv6 address in brackets or host name before the port") << text;
    }
}

TEST(Endpoints, ThatNobodyCanConnectToAreRefused) {
    for (const char* text : {"tcp://*:1", "tcp://0.0.0.0:1", "tcp://[::]:1", "tcp://[0:0::0]:1"}) {
        EXPECT_EQ(read(text).rfind("is not an address to connect to", 0), 0U) << text;
    }
}

TEST(BindAddresses, AreAnAddressWithOrWithoutAPort) {
    EXPECT_EQ(bound("0.0.0.0"), "tcp://0.0.0.0:0");
    EXPECT_EQ(bound("::"), "tcp://[::]:0");
    EXPECT_EQ(bound("[::]"), "tcp://[::]:0");
    EXPECT_EQ(bound("0.0.0.0:7101"), "tcp://0.0.0.0:7101");
    EXPECT_EQ(bound("[::]:7101"), "tcp://[::]:7101");
    for (const char* text : {"", "*", "eth0", "localhost", "localhost:7101", "[0.0.0.0]", "[::", ":7101"}) {
        EXPECT_EQ(bound(text).rfind("is not an address to listen on", 0), 0U) << text;
    }
    for (const char* text : {"0.0.0.0:", "0.0.0.0:x", "[::]:0", "0.0.0.0:65535"}) {
        EXPECT_EQ(bound(text).rfind("needs a port from 1 to 65534", 0), 0U) << text;
    }
}

TEST(Loopback, IsWhatNoOtherHostReaches) {
    for (const char* host : {"localhost", "127.0.0.1", "127.8.9.10", "::1"}) {
        EXPECT_TRUE(is_loopback(host)) << host;
    }
    for (const char* host :
         {"0.0.0.0", "10.0.0.1", "::", "fe80::1", "alpha", "127.0.0.1.example.org", "localhost.evil.org"}) {
        EXPECT_FALSE(is_loopback(host)) << host;
    }
}

TEST(APeriod, IsADurationOrANumberOfSeconds) {
    for (const char* text : {"90m", "90min", "1.5h", "1h30m", "1h 30min", "5400"}) {
        EXPECT_EQ(parse_period(text), 90min) << text;
    }
    for (const char* bad : {"", "d", "0", "-1s", "7s", "8d", "500ms", "1.5s", "1.5", "99999999999d"}) {
        EXPECT_FALSE(parse_period(bad)) << bad;
    }
}

}  // namespace
}  // namespace bellwether::node
