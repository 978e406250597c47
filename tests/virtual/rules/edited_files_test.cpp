// What people do to the file between runs, in each order of the starts. docs/internals/rules.md 14.15.
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <iostream>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "tests/virtual/mesh/edited_mesh.hpp"

namespace bellwether::tests {
namespace {

// Each earlier run is a file. "!" before it deletes the states of its nodes, and "+" adopts its voters.
struct FileEdit {
    std::vector<std::string> earlier_runs;
    Letters file;
};

std::vector<FileEdit> file_edits() {
    // clang-format off
    return {
        {{"a"}, "ab"}, {{"a"}, "abc"}, {{"c"}, "abc"}, {{"a"}, "abcde"},                  // Growth.
        {{"ab"}, "abc"}, {{"ab"}, "abcde"}, {{"abc"}, "abcde"}, {{"abc"}, "abcdefg"},
        {{"abcde"}, "abc"}, {{"abc"}, "ab"}, {{"abc"}, "a"}, {{"abc"}, "abc"},            // Fewer nodes, or the same.
        {{"abc"}, "abd"}, {{"abc"}, "ade"}, {{"abc"}, "abdef"},                           // Other nodes.
        {{"abc", "a"}, "abc"}, {{"abc", "!a"}, "abc"}, {{"abc", "+a"}, "abc"},            // One node, and back.
        {{"a", "abc", "!a"}, "abc"}, {{"ab", "+a", "+b"}, "ab"},
        {{"a", "b"}, "ab"}, {{"a", "b"}, "abc"}, {{"a", "b", "c"}, "abc"},                // They first ran apart.
        {{"ab", "c"}, "abc"}, {{"ab", "cd"}, "abcde"}, {{"a", "b", "c", "d", "e"}, "abcde"}};
    // clang-format on
}

enum class Starts : std::uint8_t {
    together,  // All are stopped first, as in the next two.
    slowly,
    twice,  // Slowly, and then again in the reverse order.
    by_restart,  // Each old daemon runs until its turn.
    by_reload,  // A reload that is refused becomes a restart.
};

struct EditHistory {
    FileEdit edit;
    Letters wiped;
    Letters order;
    Starts starts{};
};

// All orders of up to three nodes, and four orders of more. Each also without its last node.
std::set<Letters> orders_of_starts(Letters file) {
    std::set<Letters> orders{file, {file.rbegin(), file.rend()}};
    std::mt19937 random{1};  // NOLINT(cert-msc32-c,cert-msc51-cpp): each run plays the same histories.
    while (file.size() <= 3 && std::ranges::next_permutation(file).found) orders.insert(file);
    while (file.size() > 3 && orders.size() < 4) {
        std::ranges::shuffle(file, random);
        orders.insert(file);
    }
    for (const Letters& order : std::set{orders}) {
        if (order.size() > 2) orders.insert(order.substr(0, order.size() - 1));
    }
    return orders;
}

std::vector<EditHistory> edit_histories() {
    using enum Starts;
    std::vector<EditHistory> all;
    for (const FileEdit& edit : file_edits()) {
        Letters old = edit.file;
        std::erase_if(old, [&](char host) {
            return std::ranges::none_of(edit.earlier_runs, [&](const std::string& run) { return is_among(host, run); });
        });
        for (const Letters& wiped : std::set<Letters>{"", old.substr(0, 1), old.substr(1)}) {
            for (const Letters& order : orders_of_starts(edit.file)) {
                for (const Starts starts : {together, slowly, twice, by_restart, by_reload})
                    all.push_back({edit, wiped, order, starts});
            }
        }
    }
    return all;
}

// A run stops the daemons whose files share a node with its own.
void play_earlier_runs(EditedMesh& mesh, const FileEdit& edit) {
    for (const std::string& run : edit.earlier_runs) {
        const Letters file = std::isalpha(run[0]) != 0 ? run : run.substr(1);
        for (const char host : Letters{EditedMesh::all_hosts}) {
            if (std::ranges::any_of(file, [&](char node) { return mesh.names(host, node); })) mesh.stop({host});
        }
        if (run[0] == '!') mesh.wipe(file);
        mesh.adopts_voters = run[0] == '+';
        mesh.start(file, file, edit.earlier_runs.size() > 1 && file.size() > 1 ? 4000ms : 1600ms);
    }
    mesh.adopts_voters = mesh.have_two_led = false;
}

void play_the_edit(EditedMesh& mesh, const EditHistory& history) {
    const Letters& file = history.edit.file;
    if (history.starts < Starts::by_restart) mesh.stop(EditedMesh::all_hosts);
    for (const char host : history.order) {
        if (is_among(host, history.wiped)) mesh.wipe({host});
        const bool tries_reload = history.starts == Starts::by_reload && mesh.cluster.runs(EditedMesh::id(host));
        if (tries_reload && mesh.reload({host}, file, 1500ms)) continue;
        mesh.start({host}, file, history.starts == Starts::together ? 0ms : 1500ms);
    }
    if (history.starts == Starts::twice) {
        mesh.stop(EditedMesh::all_hosts);
        for (const char host : Letters{history.order.rbegin(), history.order.rend()}) mesh.start({host}, file, 700ms);
    }
    mesh.elapse(4s);
}

struct EditOutcomes {
    int two_for_good = 0;
    int two_unheard = 0;  // The file of one leader lacks the other.
    int two_for_a_moment = 0;
    int no_leader = 0;  // Mostly because a majority of the states was deleted.
};

// Plays each `stride`-th history. docs/limits.md says why some keep two leaders.
void expect_at_most(const EditOutcomes& most, bool is_established, std::size_t stride) {
    const std::vector<EditHistory> histories = edit_histories();
    ASSERT_EQ(histories.size(), 3260U);
    EditOutcomes seen;
    for (std::size_t i = 0; i < histories.size(); i += stride) {
        EditedMesh mesh;
        play_earlier_runs(mesh, histories[i].edit);
        mesh.is_established = is_established;
        play_the_edit(mesh, histories[i]);
        if (mesh.leaders().size() > 1) {
            ++(mesh.two_lead_and_hear_each_other() ? seen.two_for_good : seen.two_unheard);
        } else if (mesh.have_two_led) {
            ++seen.two_for_a_moment;
        } else if (mesh.leaders().empty()) {
            ++seen.no_leader;
        }
    }
    std::cout << "two lead for good: " << seen.two_for_good << ", unheard: " << seen.two_unheard
              << ", for a moment: " << seen.two_for_a_moment << "; none leads: " << seen.no_leader << '\n';
    EXPECT_LE(seen.two_for_good, most.two_for_good);
    EXPECT_LE(seen.two_unheard, most.two_unheard);
    EXPECT_LE(seen.two_for_a_moment, most.two_for_a_moment);
    EXPECT_LE(seen.no_leader, most.no_leader);
}

TEST(ASampleOfEdits, LeavesNoTwoLeadersThatHearEachOther) {
    expect_at_most({.two_unheard = 2, .no_leader = 10}, /*is_established=*/false, 53);
}

TEST(AllEdits, LeaveTwoLeadersOnlyWithinTheLimits) {
    expect_at_most({.two_for_good = 2, .two_unheard = 82, .two_for_a_moment = 7, .no_leader = 577},
                   /*is_established=*/false, 1);
}

// More end without a leader, because empty disks found no mesh then.
TEST(AllEdits, OfAnEstablishedMeshLeaveTwoLeadersOnlyWithinTheLimits) {
    expect_at_most({.two_for_good = 38, .two_unheard = 68, .two_for_a_moment = 35, .no_leader = 928},
                   /*is_established=*/true, 1);
}

}  // namespace
}  // namespace bellwether::tests
