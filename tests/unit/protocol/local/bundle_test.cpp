#include "protocol/local/bundle.hpp"

#include <gtest/gtest.h>

#include <string>

#include "protocol/base/shards.hpp"
#include "protocol/local/session_codec.hpp"
#include "protocol/msgpack/map_writer.hpp"

namespace bellwether::protocol::session {
namespace {

constexpr Incarnation bundling_daemon{UINT64_MAX};

template <class Write>
Frame bundle_frame(std::string_view type, const Write& write) {
    Frame frame;
    MapWriter map{frame};
    map.field("v", local_version);
    map.field("type", type);
    map.field("incarnation", bundling_daemon);
    write(map);
    return frame;
}

TEST(ABundle, IsReadAsItWasWritten) {
    const Bundle bundle{bundling_daemon, std::vector<std::uint64_t>(max_shards, UINT64_MAX)};
    EXPECT_EQ(decode_bundle(encode_bundle(bundle)).value().value(), bundle);
    const Extensions extensions{{{7, Token{1001}, Time{Duration{50}}}, {9, Token{2003}, Time{Duration{60}}}},
                                Time{Duration{10}}};
    for (const ToBundle& message : {ToBundle{Bundled{{7, 9}}}, ToBundle{Bundled{}}, ToBundle{extensions}}) {
        EXPECT_EQ(decode_to_bundle(encode_to_bundle(message, bundling_daemon), bundling_daemon), message);
        EXPECT_FALSE(decode_to_bundle(encode_to_bundle(message, Incarnation{1}), bundling_daemon));
    }
}

TEST(ABundle, IsOfferedByJoined) {
    const Joined joined{.session = 7, .shards = 2, .may_bundle = true};
    EXPECT_EQ(std::get<Joined>(decode_from_node(encode(joined, bundling_daemon)).value().message), joined);
}

TEST(ABundle, WithAWrongListIsRefusedWithWhatWouldBeRight) {
    for (const Frame& frame :
         {encode_bundle({bundling_daemon, std::vector<std::uint64_t>(max_shards + 1, 1)}),
          bundle_frame("bundle", [](MapWriter& /*map*/) {}),
          bundle_frame("bundle", [](MapWriter& map) { map.field("sessions", std::uint64_t{7}); }),
          bundle_frame("bundle", [](MapWriter& map) { map.list("sessions", std::vector<std::string_view>{"7"}); })}) {
        EXPECT_TRUE(decode_bundle(frame).value().error().text.starts_with("sessions must be a list"));
    }
    EXPECT_FALSE(decode_bundle(encode(Alive{})));
}

TEST(ABundle, TakesNoExtensionsWhoseListsDoNotFit) {
    using List = std::vector<std::uint64_t>;
    const auto is_read = [](const List& tokens, const List& deadlines) {
        const Frame frame = bundle_frame("extensions", [&](MapWriter& map) {
            map.list("sessions", List{7, 9});
            map.list("tokens", tokens);
            map.list("valid_until_ns", deadlines);
            map.field("clock_ns", std::uint64_t{10});
        });
        return decode_to_bundle(frame, bundling_daemon).has_value();
    };
    EXPECT_TRUE(is_read({1001, 2003}, {50, 60}));
    EXPECT_FALSE(is_read({1001}, {50, 60}));
    EXPECT_FALSE(is_read({1001, 2003}, {50}));
    EXPECT_FALSE(is_read({1001, 2003}, {50, UINT64_MAX}));
}

}  // namespace
}  // namespace bellwether::protocol::session
