#include "tools/cli/setup/worker_ports.hpp"

#include <gtest/gtest.h>

#include <string>

#include "tests/support/mesh_file.hpp"
#include "tools/cli/exit_status.hpp"

namespace bellwether::cli {
namespace {

std::string ports_chosen_in(const std::string& text, node::PortRange ephemeral = node::mesh_file::ephemeral) {
    std::string all;
    for (const auto& [name, endpoint] : missing_ports(node::mesh_file::parsed(text), ephemeral)) {
        all += name + " " + endpoint.host + ":" + std::to_string(endpoint.port) + "\n";
    }
    return all;
}

std::string voter_at(const std::string& name, int id, int port, const std::string& more = "") {
    const std::string host = "'tcp://10.0.0." + std::to_string(id) + ":";
    return "[[node]]\nname = '" + name + "'\nid = " + std::to_string(id) + "\nheartbeat = " + host +
           std::to_string(port) + "'\nvote = " + host + std::to_string(port + 1) + "'\n" + more;
}

const std::string open_mesh = "cluster = 'demo'\nsecurity.allow_plaintext = true\n";

TEST(ThePortsForWorkers, AreTheSameOnHostsThatUseTheSamePorts) {
    EXPECT_EQ(ports_chosen_in(open_mesh + voter_at("a", 1, 7101) + voter_at("b", 2, 7101)),
              "a 10.0.0.1:7103\nb 10.0.0.2:7103\n");
    EXPECT_EQ(ports_chosen_in(open_mesh + voter_at("a", 1, 7101, "bind = '0.0.0.0:7101'\n")), "a 10.0.0.1:7103\n");
}

TEST(ThePortsForWorkers, AvoidAllOthersOfTheFile) {
    EXPECT_EQ(ports_chosen_in(
                  node::mesh_file::with("http = '127.0.0.1:7107'\nworkers = 'tcp://127.0.0.1:7109'\n[local]\ntcp = "
                                        "'tcp://127.0.0.1:7110'\n")),
              "alpha 127.0.0.1:7108\nbravo 127.0.0.1:7111\n");
}

TEST(ThePortsForWorkers, AreForVotersOnly) {
    EXPECT_EQ(ports_chosen_in(open_mesh + voter_at("a", 1, 7101) + voter_at("b", 2, 7101, "role = 'observer'\n")),
              "a 10.0.0.1:7103\n");
}

TEST(ThePortsForWorkers, AreNotThoseOfOutgoingConnections) {
    for (const int port : {32766, 40000, 65534}) {
        EXPECT_EQ(ports_chosen_in(open_mesh + voter_at("a", 1, port)), "a 10.0.0.1:7103\n");
    }
    EXPECT_EQ(ports_chosen_in(open_mesh + voter_at("a", 1, 7101), {1024, 65000}), "a 10.0.0.1:65001\n");
    EXPECT_THROW((void)ports_chosen_in(open_mesh + voter_at("a", 1, 7101), {1024, 65535}), Failure);
}

}  // namespace
}  // namespace bellwether::cli
