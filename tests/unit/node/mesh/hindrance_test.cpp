#include "node/mesh/hindrance.hpp"

#include <cerrno>
#include <cstring>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bellwether::node {
namespace {

Failure failure_at(const std::string& host, Failure::Cause cause) {
    return {.cause = cause, .attempt = {.address = {host, 7101}, .way = {"key"}}};
}

TEST(TheHindranceOfAConnection, SaysWhyAPlaceIsNotReached) {
    EXPECT_EQ(hindrance_of_reaching({}, "b").text, "cannot reach b");
    EXPECT_EQ(hindrance_of_reaching(failure_at("127.0.0.1", Failure::Cause::unreachable), "b").text,
              "cannot reach b: connection refused");
    const Hindrance silence = hindrance_of_reaching(failure_at("127.0.0.1", Failure::Cause::unanswered), "b");
    EXPECT_EQ(silence.text, "cannot reach b: no answer");
    EXPECT_EQ(silence.fault, protocol::LinkFault::no_answer);
}

TEST(TheHindranceOfAConnection, NamesTheErrorIfThereIsNoWayToTheAddress) {
    using ::testing::EndsWith;
    // Everybody's address belongs to no host. Which error that is depends on the routes of this one.
    EXPECT_THAT(hindrance_of_reaching(failure_at("255.255.255.255", Failure::Cause::unreachable), "b").text,
                ::testing::AnyOf(EndsWith(std::strerror(EACCES)), EndsWith(std::strerror(ENETUNREACH))));
}

TEST(TheHindranceOfAConnection, IsNoWrongKeyIfTheNameLeadsToThisHost) {
    const Failure failure = failure_at("127.0.1.1", Failure::Cause::wrong_key);
    EXPECT_EQ(hindrance_of_handshake(failure, "127.0.1.1").fault, protocol::LinkFault::wrong_key);
    EXPECT_EQ(hindrance_of_handshake(failure, "b").text,
              "the name b resolves to this host itself, 127.0.1.1: check /etc/hosts");
}

}  // namespace
}  // namespace bellwether::node
