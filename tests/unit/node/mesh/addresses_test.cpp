#include "node/mesh/addresses.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

namespace bellwether::node {
namespace {

constexpr std::uint16_t some_port = 7101;
constexpr std::uint16_t other_port = 7201;

TEST(TheAddressesOfAPeer, AreTriedInTurn) {
    Addresses addresses;
    EXPECT_FALSE(addresses.is_known());
    EXPECT_TRUE(addresses.take({"10.0.0.1", "10.0.0.2"}, some_port));
    EXPECT_EQ(addresses.present(), (Endpoint{"10.0.0.1", some_port}));
    addresses.turn_to_next();
    EXPECT_EQ(addresses.present(), (Endpoint{"10.0.0.2", some_port}));
    EXPECT_FALSE(addresses.take({"10.0.0.2", "10.0.0.1"}, some_port));
    addresses.turn_to_next();
    EXPECT_EQ(addresses.present(), (Endpoint{"10.0.0.1", some_port}));
}

TEST(TheAddressesOfAPeer, IncludeTheFormerOneUntilANewOneAnswers) {
    Addresses addresses;
    ASSERT_TRUE(addresses.take({"10.0.0.1"}, some_port));
    addresses.confirm();
    addresses.keep_former(/*present_answers=*/true);
    EXPECT_FALSE(addresses.take({"10.0.0.1"}, other_port));
    EXPECT_TRUE(addresses.is_former(addresses.present()));
    addresses.turn_to_next();
    EXPECT_EQ(addresses.present(), (Endpoint{"10.0.0.1", other_port}));
    addresses.turn_to_next();
    EXPECT_TRUE(addresses.is_former(addresses.present()));
    addresses.confirm();  // It was restarted with the old file.
    EXPECT_EQ(addresses.count(), 2U);
    addresses.turn_to_next();
    addresses.confirm();
    EXPECT_EQ(addresses.count(), 1U);
}

TEST(TheAddressesOfAPeer, KeepTheOneThatAnsweredWhenTheEndpointChangesAgain) {
    Addresses addresses;
    ASSERT_TRUE(addresses.take({"10.0.0.1"}, some_port));
    addresses.keep_former(/*present_answers=*/true);
    EXPECT_FALSE(addresses.take({"10.0.0.2"}, some_port));
    addresses.turn_to_next();
    addresses.keep_former(/*present_answers=*/false);
    EXPECT_TRUE(addresses.take({"10.0.0.3"}, some_port));
    EXPECT_EQ(addresses.present(), (Endpoint{"10.0.0.3", some_port}));
    addresses.turn_to_next();
    EXPECT_EQ(addresses.present(), (Endpoint{"10.0.0.1", some_port}));
    addresses.keep_former(/*present_answers=*/true);
    EXPECT_FALSE(addresses.take({"10.0.0.1"}, some_port));  // The old file is back.
    EXPECT_FALSE(addresses.is_former(addresses.present()));
}

}  // namespace
}  // namespace bellwether::node
