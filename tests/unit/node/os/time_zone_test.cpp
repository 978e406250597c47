#include "node/os/time_zone.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <stdexcept>

#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

// On a host whose only zone is Asia/Tokyo.
class ATimeZone : public ::testing::Test {
protected:
    void SetUp() override {
        for (const char* name : {"TZ", "TZDIR"}) {
            if (const char* value = std::getenv(name)) before[name] = value;
        }
        std::filesystem::create_directory(zones.path() / "Asia");
        std::ofstream{zones.path() / "Asia/Tokyo"} << "TZif2";
        std::ofstream{zones.path() / "zone.tab"} << "# A list of zones";
        ::setenv("TZDIR", zones.path().c_str(), 1);
    }

    void TearDown() override {
        for (const char* name : {"TZ", "TZDIR"}) ::unsetenv(name);
        for (const auto& [name, value] : before) ::setenv(name.c_str(), value.c_str(), 1);
    }

    static std::optional<std::string> missing_with(const std::string& zone) {
        ::setenv("TZ", zone.c_str(), 1);
        return missing_time_zone();
    }

    tests::TemporaryDirectory zones;
    std::map<std::string, std::string> before;
};

TEST_F(ATimeZone, IsKnownByItsFile) {
    EXPECT_EQ(missing_with("Asia/Tokyo"), std::nullopt);
    EXPECT_EQ(missing_with(":Asia/Tokyo"), std::nullopt);
    EXPECT_EQ(missing_with(zones.path() / "Asia/Tokyo"), std::nullopt);
}

TEST_F(ATimeZone, NeedsNoFileIfItIsUtcOrARule) {
    for (const char* zone : {"", ":", "UTC", "utc", "Etc/UTC", "Etc/GMT+0", ":/etc/localtime", "JST-9", "EST5EDT",
                             "<+0330>-3:30", "CET-1CEST,M3.5.0,M10.5.0/3"}) {
        EXPECT_EQ(missing_with(zone), std::nullopt) << zone;
    }
    ::unsetenv("TZ");
    EXPECT_EQ(missing_time_zone(), std::nullopt);
}

TEST_F(ATimeZone, WithoutItsFileIsNamed) {
    EXPECT_EQ(missing_with("Europe/Berlin"),
              "TZ is Europe/Berlin, but there is no zone file " + zones.path().string() +
                  "/Europe/Berlin: correct the name, install tzdata, or write a rule such as TZ=JST-9");
    for (const char* zone : {"CET", "Etc/GMT+5", "Asia", "zone.tab", "+9", "JS-9", "JST-", "<+03", "/no/such/file"}) {
        EXPECT_NE(missing_with(zone), std::nullopt) << zone;
    }
}

}  // namespace
}  // namespace bellwether::node
