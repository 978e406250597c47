// Slips and planned changes for which a mesh that works must not stand aside. docs/internals/rules.md 14.15.
#include <gtest/gtest.h>

#include "tests/virtual/mesh/edited_mesh.hpp"

namespace bellwether::tests {
namespace {

class AWorkingMesh : public ::testing::Test, public EditedMesh {
protected:
    void found(const Letters& file) { start(file, file); }
    // These hosts were a mesh of their own, and keep that state.
    void trial(const Letters& file) {
        wipe(file);
        found(file);
        stop(file);
    }
    // The operator writes `established = true` if the reload asks for it.
    void grow(const Letters& old, const Letters& added, const Letters& file) {
        if (!reload(old, file)) {
            is_established = true;
            reload(old, file);
        }
        start(added, file);
    }
    void adopt(const Letters& hosts, const Letters& file) {
        adopts_voters = true;
        start(hosts, file);
        adopts_voters = false;
    }
    void add_new_hosts_first() {
        stop("a");
        start("bc", "abc");
        start("a", "abc");
    }
    void expect_a_leader_among(const Letters& hosts) {
        elapse(8s);
        EXPECT_NE(leaders().find_first_of(hosts), Letters::npos) << "the leaders are: " << leaders();
    }
};

TEST_F(AWorkingMesh, OutlastsAWipedVoter) {
    found("abc");
    wipe("a");
    start("a", "abc");
    expect_a_leader_among("bc");
}

TEST_F(AWorkingMesh, OutlastsAWipedVoterWithAFileOfItself) {
    found("abc");
    wipe("a");
    start("a", "a");
    expect_a_leader_among("bc");
}

TEST_F(AWorkingMesh, OutlastsARestartBesideAStray) {
    found("abc");
    wipe("a");
    start("a", "a");
    start("bc", "abc");
    expect_a_leader_among("bc");
}

TEST_F(AWorkingMesh, OutlastsAStrayThatGetsTheRightFile) {
    found("abc");
    trial("a");
    start("a", "abc");
    expect_a_leader_among("bc");
}

TEST_F(AWorkingMesh, OutlastsAStrayThatGetsAnEstablishedFile) {
    found("abc");
    trial("b");
    is_established = true;
    start("b", "abc");
    expect_a_leader_among("bc");
}

TEST_F(AWorkingMesh, OutlastsAStrayWhileAVoterIsAdded) {
    found("abc");
    trial("a");
    grow("bc", "a", "abcd");
    expect_a_leader_among("bcd");
}

TEST_F(AWorkingMesh, OutlastsTwoOfFiveThatFoundAMesh) {
    found("abcde");
    wipe("ab");
    behind_firewall = "ab";
    start("ab", "abc");
    behind_firewall = "";
    start("ab", "abcde");
    expect_a_leader_among("cde");
}

TEST_F(AWorkingMesh, OutlastsThreeOfSevenThatFoundAMesh) {
    found("abcdefg");
    trial("abc");
    start("abc", "abcdefg");
    expect_a_leader_among("defg");
}

TEST_F(AWorkingMesh, OutlastsASecondNodeThatWasTried) {
    found("a");
    trial("b");
    grow("a", "b", "ab");
    expect_a_leader_among("a");
}

TEST_F(AWorkingMesh, OutlastsTwoMoreNodesThatWereTried) {
    found("a");
    trial("b");
    trial("c");
    grow("a", "bc", "abc");
    expect_a_leader_among("a");
}

TEST_F(AWorkingMesh, OutlastsAFourthNodeThatWasTried) {
    found("abc");
    trial("d");
    grow("abc", "d", "abcd");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsAFourthNodeThatStillRunsAlone) {
    found("abc");
    start("d", "d");
    reload("abc", "abcd");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsATriedNodeWithTheLowestId) {
    found("bcd");
    trial("a");
    grow("bcd", "a", "abcd");
    expect_a_leader_among("bcd");
}

TEST_F(AWorkingMesh, OutlastsTwoOfATrialWhileAVoterIsDown) {
    found("abc");
    trial("def");
    stop("a");
    grow("bc", "de", "abcde");
    expect_a_leader_among("bc");
}

TEST_F(AWorkingMesh, OutlastsGrowthToSeven) {
    found("abc");
    grow("abc", "defg", "abcdefg");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsNewHostsThatStartFirst) {
    found("abc");
    is_established = true;
    start("defg", "abcdefg");
    grow("abc", "", "abcdefg");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsNewHostsThatStartWithoutEstablished) {
    found("abc");
    start("defg", "abcdefg");
    grow("abc", "", "abcdefg");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsNewHostsThatStartBehindAFirewall) {
    found("abc");
    behind_firewall = "defg";
    start("defg", "abcdefg");
    behind_firewall = "";
    grow("abc", "", "abcdefg");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsFourNewHostsThatWereTriedAlone) {
    found("abc");
    for (const char* host : {"d", "e", "f", "g"}) trial(host);
    grow("abc", "defg", "abcdefg");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsFourNewHostsThatWereATrial) {
    found("abc");
    trial("defg");
    grow("abc", "defg", "abcdefg");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsAMove) {
    found("abc");
    grow("abc", "def", "ABCdef");
    expect_a_leader_among("abcdef");
}

TEST_F(AWorkingMesh, OutlastsAMoveToHostsThatWereATrial) {
    found("abc");
    trial("def");
    grow("abc", "def", "ABCdef");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsNewHostsAfterAnAdoption) {
    found("abc");
    stop("abc");
    adopt("a", "a");
    grow("a", "de", "ade");
    expect_a_leader_among("ade");
}

TEST_F(AWorkingMesh, OutlastsOldHostsAfterAnAdoption) {
    found("abc");
    stop("abc");
    adopt("a", "a");
    grow("a", "bc", "abc");
    expect_a_leader_among("a");
}

TEST_F(AWorkingMesh, OutlastsTwoAdoptionsInTurn) {
    found("abcde");
    stop("cde");
    adopt("a", "ab");
    adopt("b", "ab");
    expect_a_leader_among("ab");
}

TEST_F(AWorkingMesh, OutlastsASecondMeshThatIsStopped) {
    found("a");
    add_new_hosts_first();
    stop("bc");
    expect_a_leader_among("a");
}

TEST_F(AWorkingMesh, OutlastsASecondMeshWhoseVoterDiesAndReturns) {
    found("a");
    add_new_hosts_first();
    stop("b");
    elapse(3s);
    start("b", "abc");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsASecondMeshThatIsWiped) {
    found("a");
    add_new_hosts_first();
    wipe("bc");
    start("bc", "abc");
    expect_a_leader_among("abc");
}

TEST_F(AWorkingMesh, OutlastsItsOwnWipeBesideASecondMesh) {
    found("a");
    add_new_hosts_first();
    wipe("a");
    start("a", "abc");
    expect_a_leader_among("abc");
}

}  // namespace
}  // namespace bellwether::tests
