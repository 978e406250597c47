#include "node/http/job_runs.hpp"

#include <gtest/gtest.h>

#include "protocol/jobs/runs.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::ElectionName;
using protocol::Time;

class RunsOverHttp : public ::testing::Test {
protected:
    // 0: it waits.
    unsigned status_at(const ElectionName& job, Time now) {
        const HttpServer::Answer answer = runs.tell(job, now);
        const auto* reply = std::get_if<HttpReply>(&answer);
        return reply == nullptr ? 0 : reply->status;
    }
    void show(const ElectionName& job, Time now) { runs.show(job, protocol::jobs::encode_runs(0, {job}), now); }

    int asked = 0;
    JobRuns runs{[this](const ElectionName& /*job*/) { ++asked; }};
};

TEST_F(RunsOverHttp, TheLoopIsAskedOnceASecondForAJob) {
    EXPECT_EQ(status_at({}, Time{}), 0U);
    EXPECT_EQ(status_at({}, Time{}), 0U);
    show({}, Time{});
    EXPECT_EQ(status_at({}, Time{900ms}), 200U);
    EXPECT_EQ(asked, 1);
    EXPECT_EQ(status_at({}, Time{1s}), 0U);
    EXPECT_EQ(asked, 2);
    EXPECT_EQ(status_at({}, Time{4s}), 503U) << "the loop hangs";
}

TEST_F(RunsOverHttp, ManyNamesDoNotKeepTheLoopBusy) {
    for (int job = 0; job < 16; ++job) show(ElectionName::parse("job" + std::to_string(job)).value(), Time{});
    EXPECT_EQ(status_at({}, Time{}), 503U);
    EXPECT_EQ(asked, 0);
}

}  // namespace
}  // namespace bellwether::node
