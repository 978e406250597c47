#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/status/older_daemons.hpp"
#include "tests/unit/protocol/status/seen_mesh.hpp"

namespace bellwether::protocol {
namespace {

TEST(AnOlderDaemon, TellsTheFaultOfAConnectionByItsWords) {
    const std::vector<std::pair<const char*, LinkFault>> faults{
        {"", LinkFault::none},
        {"refuses the key of this node", LinkFault::refuses_key},
        {"wrong key: its secret key does not belong to its public_key in the configuration", LinkFault::wrong_key},
        {"takes connections and does not answer: its daemon hangs or was stopped", LinkFault::hangs},
        {"takes encrypted connections only", LinkFault::other_mode},
        {"the host name b cannot be resolved", LinkFault::unresolved},
        {"cannot reach tcp://b:7101 (votes): no answer", LinkFault::no_answer},
        {"cannot reach tcp://b:7101 (votes): connection refused", LinkFault::other}};
    for (const auto& [words, fault] : faults) {
        Status status = seen_mesh();
        status.peers[0].hindrance = words;
        EXPECT_EQ(to_string(as_received(status).peers[0].link_fault), to_string(fault)) << words;
    }
}

TEST(AnOlderDaemon, IsNoneIfItSendsACode) {
    Status status = seen_mesh();
    status.peers[0].hindrance = "cannot reach it: no answer";
    status.peers[0].link_fault = LinkFault::hangs;
    status.losses = {{.kind = LossKind::job_failed, .sentence = "so, as memory had run out", .hosts = {"alpha"}}};
    complete_older_status(status);
    EXPECT_EQ(status.peers[0].link_fault, LinkFault::hangs);
    EXPECT_EQ(status.losses[0].failure, session::Failure::none);
}

}  // namespace
}  // namespace bellwether::protocol
