#include "node/http/reply_cache.hpp"

#include <gtest/gtest.h>

#include "protocol/jobs/runs.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::ElectionName;
using protocol::Time;

class AReplyCache : public ::testing::Test {
protected:
    static constexpr unsigned waits = 0;

    static ReplyCache::Question change_to(std::uint64_t term) { return {Listing::history, {}, protocol::Term{term}}; }

    unsigned status_at(const ReplyCache::Question& question, Time now = {}) {
        const HttpServer::Answer answer = cache.tell(question, now);
        const auto* reply = std::get_if<HttpReply>(&answer);
        return reply == nullptr ? waits : reply->status;
    }
    void show(Listing listing) { cache.show(listing, protocol::jobs::encode_runs(0, {ElectionName{}}), Time{}); }

    int asked = 0;
    ReplyCache cache{[this](const ReplyCache::Question& /*question*/) { ++asked; }};
};

TEST_F(AReplyCache, AsksTheSameQuestionOnceASecond) {
    EXPECT_EQ(status_at({Listing::runs}), waits);
    EXPECT_EQ(status_at({Listing::runs}), waits);
    show(Listing::runs);
    EXPECT_EQ(status_at({Listing::runs}, Time{900ms}), 200U);
    EXPECT_EQ(asked, 1);
    EXPECT_EQ(status_at({Listing::runs}, Time{1s}), waits);
    EXPECT_EQ(asked, 2);
    EXPECT_EQ(status_at({Listing::runs}, Time{4s}), 503U) << "the loop hangs";
}

TEST_F(AReplyCache, AsksForEachTimelineSoThatTheThreadOfTheProbesMakesNone) {
    for (int page = 0; page < 10; ++page) {
        const ReplyCache::Question timeline{Listing::timeline,
                                            ElectionName::parse("work" + std::to_string(page)).value()};
        EXPECT_EQ(status_at(timeline), waits);
        show(Listing::timeline);
        EXPECT_EQ(status_at(timeline), 200U);
    }
    EXPECT_EQ(asked, 10);
}

TEST_F(AReplyCache, GivesAReplyOnlyToThoseWhoAskedThatQuestion) {
    EXPECT_EQ(status_at(change_to(1)), waits);
    EXPECT_EQ(status_at(change_to(2)), waits);
    EXPECT_EQ(asked, 1);
    show(Listing::history);
    EXPECT_EQ(status_at(change_to(1)), 200U);
    EXPECT_EQ(status_at(change_to(2)), waits);
}

TEST_F(AReplyCache, AsksOnlyAFewQuestionsASecond) {
    for (std::uint64_t each = 0; each < 100; ++each) {
        const ElectionName job = ElectionName::parse("job" + std::to_string(each)).value();
        if (status_at({Listing::runs, job}) == waits) show(Listing::runs);
        if (status_at(change_to(each)) == waits) show(Listing::history);
    }
    EXPECT_EQ(asked, 16 + 8);
    EXPECT_EQ(status_at(change_to(100)), 503U);
    EXPECT_EQ(status_at(change_to(100), Time{1s}), waits);
}

TEST_F(AReplyCache, ServesTheOtherListingsWhileTheHistoryHangs) {
    EXPECT_EQ(status_at({Listing::history}), waits);
    EXPECT_EQ(status_at({Listing::workers}), waits);
    show(Listing::workers);
    EXPECT_EQ(status_at({Listing::workers}), 200U);
}

TEST_F(AReplyCache, PassesARefusalOnAsAnError) {
    EXPECT_EQ(status_at({Listing::workers}), waits);
    cache.show(Listing::workers, protocol::encode_reply({.reason = "no_workers"}), Time{});
    EXPECT_EQ(status_at({Listing::workers}), 404U);
}

}  // namespace
}  // namespace bellwether::node
