#include "node/config/metadata.hpp"

#include <gtest/gtest.h>
#include <msgpack.hpp>

#include <cstdint>
#include <sstream>
#include <string>
#include <vector>

#include "protocol/base/params.hpp"

namespace bellwether::node {
namespace {

std::vector<std::uint8_t> encode(std::string_view toml, ConfigErrors& errors) {
    const auto document = parse_document(toml);
    return encode_metadata(document.value(), {1, 1}, errors);
}

std::string shown(const std::vector<std::uint8_t>& bytes) {
    std::ostringstream out;
    out << msgpack::unpack(reinterpret_cast<const char*>(bytes.data()), bytes.size()).get();
    return out.str();
}

TEST(Metadata, IsAMsgpackMapOfWhatTheTableSays) {
    ConfigErrors errors;
    const auto bytes =
        encode("zone = 'b'\napi = 'h:1'\nweight = -3\nready = true\ntags = ['x', [1]]\nat.rack = 7", errors);
    EXPECT_TRUE(errors.empty());
    EXPECT_EQ(shown(bytes), R"({"api":"h:1","at":{"rack":7},"ready":true,"tags":["x",[1]],"weight":-3,"zone":"b"})");
}

TEST(Metadata, OfEqualTablesIsEqualBytes) {
    ConfigErrors errors;
    EXPECT_EQ(encode("a = 1\nb = 2", errors), encode("b = 2\na = 1", errors));
}

TEST(Metadata, OfAnEmptyTableIsNothing) {
    ConfigErrors errors;
    EXPECT_TRUE(encode("", errors).empty());
}

TEST(Metadata, OfFloatsAndDatesIsRefusedEachAtItsPlace) {
    ConfigErrors errors;
    EXPECT_TRUE(encode("a = 1.5\nb = [1, 2020-01-01]", errors).empty());
    ASSERT_EQ(errors.size(), 2U);
    EXPECT_EQ(errors[0].line, 1);
    EXPECT_EQ(errors[1].line, 2);
    EXPECT_EQ(errors[1].column, 9);
}

TEST(Metadata, MayHaveAKibibyteAndNotOneByteMore) {
    // A map of one entry, the key "a" and the head of a long string take 6 bytes.
    const auto text_of = [](std::size_t size) { return "a = '" + std::string(size - 6, 'x') + "'"; };
    ConfigErrors errors;
    EXPECT_EQ(encode(text_of(protocol::max_metadata), errors).size(), protocol::max_metadata);
    EXPECT_TRUE(errors.empty());
    EXPECT_TRUE(encode(text_of(protocol::max_metadata + 1), errors).empty());
    ASSERT_EQ(errors.size(), 1U);
    EXPECT_EQ(errors[0].text,
              "node.metadata: 1025 bytes encoded, at most 1024: every subscriber receives all of it, so keep only "
              "links to larger data");
}

TEST(Metadata, NestsOnlySoDeep) {
    const auto nested = [](std::size_t depth) { return "a = " + std::string(depth, '[') + std::string(depth, ']'); };
    ConfigErrors errors;
    EXPECT_FALSE(encode(nested(max_metadata_depth - 1), errors).empty());
    EXPECT_TRUE(errors.empty());
    EXPECT_TRUE(encode(nested(max_metadata_depth), errors).empty());
    EXPECT_EQ(errors.size(), 1U);
}

}  // namespace
}  // namespace bellwether::node
