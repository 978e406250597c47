#include "node/config/workers_file.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/config/next_voters.hpp"
#include "node/config/secret.hpp"
#include "node/config/setup.hpp"
#include "tests/support/mesh_file.hpp"
#include "tests/support/workers_files.hpp"

namespace bellwether::node {
namespace {

using namespace mesh_file;

TEST(TheFileOfTheWorkers, NamesTheVotersAndTheSettingsOfTheHost) {
    const Config config =
        good(parse(of_workers("[security]\nsecret_key_dir = 'secret'\n[http]\nlisten = '0.0.0.0:7180'\n"
                              "[local]\nwatch = 'everybody'\n[health]\nfile = 'ready'\n"),
                   "/etc/workers.toml"));
    EXPECT_TRUE(config.is_for_workers);
    EXPECT_EQ(config.security.mode, SecurityMode::enforce);
    EXPECT_EQ(workers_secret_file(config), "/etc/secret/workers.secret");
    EXPECT_EQ(config.nodes.at(0).workers.str(), "tcp://bravo.example:7103");
    EXPECT_EQ(config.local.watch, Watchers::everybody);
    EXPECT_EQ(check_of_worker(config).directory, "/etc");
    EXPECT_EQ(lines_of(config.warnings) + lines_of(config.advice) + lines_of(config.collisions), "");
}

TEST(TheFileOfTheWorkers, GivesTheFirstSetupOfAWorker) {
    const protocol::Setup setup = setup_of_worker(parsed(of_workers()), "web-1.example", {7}, "1.0");
    EXPECT_TRUE(setup.is_worker());
    EXPECT_EQ(setup.self, protocol::worker_id);
    EXPECT_EQ(setup.voters(), (std::vector<protocol::NodeId>{{1}, {2}}));
    EXPECT_EQ(setup.own().name, "web-1.example");
    EXPECT_FALSE(setup.own().voter || setup.own().speaks);
    EXPECT_EQ(setup.own().priority.value, 1000);
    EXPECT_EQ(setup.elections.at(0).second.candidate, protocol::Candidacy::session);
    EXPECT_EQ(setup.dynamic.candidate, protocol::Candidacy::session);
    EXPECT_EQ(setup.max_workers, 0U);
}

TEST(TheFileOfTheWorkers, RefusesWhatBelongsToTheVoters) {
    for (const std::string more :
         {"[timing]\nlease = '1s'", "[election]", "[elections.jobs]", "[workers]", "priority = 3",
          "vote = 'tcp://10.0.0.1:7102'", "lease = '1s'", "[security]\nmode = 'off'"}) {
        const std::string errors = errors_in(of_workers(more + "\n"));
        EXPECT_TRUE(
            errors.ends_with("belongs in the file of the mesh: a worker takes what it needs of it from the "
                             "voters, so remove it here\n"))
            << more << ": " << errors;
    }
    EXPECT_NE(errors_in("metadata = { a = 1 }\n" + of_workers()).find("run --metadata"), std::string::npos);
    EXPECT_EQ(errors_in(of_workers("[hooks]\n")),
              "mesh.toml:12:2: no such key \"hooks\"; known: cluster, security, local, http, health, voter\n");
}

TEST(TheFileOfTheWorkers, NeedsEachVoterOnceAndInFull) {
    EXPECT_TRUE(errors_in("cluster = 'demo'\nvoter = []\n").starts_with("mesh.toml:2:9: voter: needs 1 to 1024"));
    const std::string bare = errors_in("cluster = 'demo'\n[[voter]]\n");
    for (const std::string key : {"name", "id", "workers", "public_key"}) {
        EXPECT_NE(bare.find("voter." + key + ": missing"), std::string::npos) << bare;
    }
    EXPECT_EQ(errors_in(replaced(of_workers(), "id = 1", "id = 2")),
              "mesh.toml:9:6: voter.id: 2 is already the voter.id on line 4, each needs its own\n");
    EXPECT_TRUE(
        errors_in(replaced(of_workers(), "id = 1", "id = 65535")).starts_with("mesh.toml:9:6: voter.id: 65535"));
    EXPECT_TRUE(errors_in(replaced(of_workers(), key_of('a'), "'a'")).starts_with("mesh.toml:11:14: voter.public_key"));
}

TEST(TheFileOfTheWorkers, CannotGiveOnePortToTwoListeners) {
    const Config config =
        parsed(of_workers("[http]\nlisten = '0.0.0.0:7180'\n[local]\ntcp = 'tcp://127.0.0.1:7180'\n"));
    EXPECT_EQ(config.collisions.size(), 1U);
}

TEST(TheFileOfTheWorkers, IsRefusedByARunningNode) {
    const auto dangers = dangers_of(parsed(of_workers()), {});
    ASSERT_EQ(dangers.size(), 1U);
    EXPECT_TRUE(dangers[0].starts_with("is the file of the workers"));
}

}  // namespace
}  // namespace bellwether::node
