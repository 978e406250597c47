#include "protocol/findings/verdicts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/local/local_codec.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string verdicts_on(const Status& status) {
    const auto forecast = forecast_of(status);
    const MeshForecast* known = forecast ? &*forecast : nullptr;
    Frame frame;
    MapWriter map{frame};
    write_verdicts(map, status, summary_of(status, {}, known), known);
    return to_json(frame).value();
}

TEST(TheVerdicts, MarkADrainedHostThatStillLeads) {
    Status status = seen_mesh();
    status.draining = true;
    EXPECT_THAT(verdicts_on(status), HasSubstr(R"("state":{"text":"draining","tone":"risk"},"leads":"default")"));
}

TEST(TheVerdicts, NameAServiceThatWaitsForItsNextTry) {
    Status status = seen_mesh();
    status.peers[1].leaving = true;
    status.elections.push_back(
        {.name = *ElectionName::parse("mail"), .candidate = Candidacy::session, .is_retried = true});
    EXPECT_THAT(verdicts_on(status), HasSubstr(R"("work":"no node leads \"mail\"")"));
    EXPECT_THAT(verdicts_on(status), HasSubstr(R"("name":"mail","leader":{"text":"none","tone":"bad"})"));
}

TEST(TheVerdicts, DoubtThatASilentHostIsStillHeard) {
    Status status = seen_mesh();
    status.peers[1].is_silent = true;
    EXPECT_THAT(verdicts_on(status), HasSubstr(R"("text":"all but charlie")"));
    EXPECT_THAT(verdicts_on(status), HasSubstr(R"("text":"all but perhaps charlie")"));
}

TEST(TheVerdicts, ForecastNothingOnAWorkerOrBesideAnUnheardLeader) {
    EXPECT_THAT(verdicts_on(seen_mesh()), HasSubstr("if_it_fails"));
    EXPECT_THAT(verdicts_on(seen_by_worker()), Not(HasSubstr("if_it_fails")));
    Status status = seen_mesh();
    status.elections[0].leader = nobody;
    status.elections[0].unheard_leader = {3};
    EXPECT_THAT(verdicts_on(status), Not(HasSubstr("if_it_fails")));
    EXPECT_THAT(verdicts_on(status), HasSubstr("alpha cannot tell what a failure would do"));
}

}  // namespace
}  // namespace bellwether::protocol
