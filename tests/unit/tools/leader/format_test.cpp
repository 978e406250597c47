#include "tools/cli/leader/format.hpp"

#include <gtest/gtest.h>

#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {
namespace {

const std::string announcement_json =
    R"({"leader":"bravo","leader_id":2,"is_leader":false,"token":8001,"metadata":{"api":"http://b:80","port":80,"http":{"url":"http://x","a.b":1}},"v":1,"clock_ns":5})";

int status_of(const std::string& format) {
    try {
        check_format(format);
        (void)filled(format, announcement_json);
    } catch (const Failure& failure) {
        return failure.status;
    }
    return exit_done;
}

TEST(AFormat, IsFilledFromTheAnnouncement) {
    EXPECT_EQ(filled("{leader} {token} {is_leader}", announcement_json), "bravo 8001 false");
    EXPECT_EQ(filled("{metadata.api}:{metadata.port}", announcement_json), "http://b:80:80");
    EXPECT_EQ(filled("{metadata.http.url} {metadata.http.a.b}", announcement_json), "http://x 1");
    EXPECT_EQ(filled("{metadata.http}", announcement_json), R"({"a.b":1,"url":"http://x"})");
    EXPECT_EQ(filled("plain {{leader}}", announcement_json), "plain {leader}");
    EXPECT_EQ(filled(R"({{"who":"{leader}"}})", announcement_json), R"({"who":"bravo"})");
    EXPECT_EQ(filled("", announcement_json), "");
}

TEST(AFormat, ThatNamesWhatNoAnnouncementHasIsAWrongCall) {
    EXPECT_EQ(status_of("{leadr}"), exit_bad_call);
    EXPECT_EQ(status_of("{metadata.}"), exit_bad_call);
    EXPECT_EQ(status_of("{}"), exit_bad_call);
    EXPECT_EQ(status_of("{leader"), exit_bad_call);
    EXPECT_EQ(status_of("leader}"), exit_bad_call);
}

TEST(AFormat, WhatTheMetadataLacksIsUnknown) {
    EXPECT_EQ(status_of("{metadata.port}{v}{clock_ns}"), exit_done);
    EXPECT_EQ(status_of("{metadata.http.port}"), exit_unknown);
    EXPECT_EQ(status_of("{metadata.api.port}"), exit_unknown);
    EXPECT_EQ(status_of("{metadata.name}"), exit_unknown);
}

}  // namespace
}  // namespace bellwether::cli
