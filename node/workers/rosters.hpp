// The rosters that a worker has from the voters, and what it makes of them: whom it dials, and its Setup.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "node/config/config.hpp"
#include "protocol/step/setup.hpp"
#include "protocol/workers/roster.hpp"

namespace bellwether::node {

struct SuppliedRoster {
    protocol::NodeId sender{};
    protocol::MeshId mesh{};
    protocol::RosterDigest digest{};
    std::shared_ptr<const protocol::Roster> roster{};
};

// The voters of a workers' file.
[[nodiscard]] std::vector<protocol::RosterVoter> voters_in(const Config& file);

// It keeps the last roster of each voter, also while that voter is down. It follows the one that most voters of the
// list have, and stays with it until more have another. So the worker changes once while a file is rolled out, and
// not when a voter comes or goes.
class Rosters {
public:
    // `remembered` are the voters of the life before, which are dialed until a roster arrives.
    Rosters(std::vector<protocol::RosterVoter> of_file, std::vector<protocol::RosterVoter> remembered);

    void take(const SuppliedRoster& supplied);
    void set_file(std::vector<protocol::RosterVoter> of_file) { of_file_ = std::move(of_file); }
    // Both are as the core has them. Rosters of another mesh never count.
    void set_list(std::vector<protocol::NodeId> list);
    void set_mesh(protocol::MeshId mesh);

    [[nodiscard]] const std::vector<protocol::NodeId>& list() const { return list_; }
    [[nodiscard]] protocol::MeshId mesh() const { return mesh_; }
    [[nodiscard]] const SuppliedRoster& followed() const { return followed_; }  // Empty before the first one.

    // The voters of the followed roster, of the others, and of the file, in this order. A voter is listed once for
    // each of its addresses, each time with all its keys.
    [[nodiscard]] std::vector<protocol::RosterVoter> places() const;

    // The file names it, and the mesh does not any more.
    [[nodiscard]] bool is_retired(protocol::NodeId voter) const;

    // `of_file` is the first Setup of a worker. Its members stay, so that the worker finds a mesh that was founded
// anew.
    [[nodiscard]] protocol::Setup complete(protocol::Setup of_file) const;

private:
    [[nodiscard]] std::vector<const SuppliedRoster*> counted() const;
    [[nodiscard]] std::vector<protocol::RosterVoter> supplied_voters() const;
    void choose();

    std::vector<protocol::RosterVoter> of_file_;
    std::vector<protocol::RosterVoter> remembered_;
    std::vector<protocol::NodeId> list_;
    protocol::MeshId mesh_{};
    std::map<protocol::NodeId, SuppliedRoster> supplied_;
    SuppliedRoster followed_;
};

}  // namespace bellwether::node
