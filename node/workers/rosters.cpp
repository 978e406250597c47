#include "node/workers/rosters.hpp"

#include <algorithm>
#include <utility>

namespace bellwether::node {

using protocol::NodeId;
using protocol::RosterVoter;

std::vector<RosterVoter> voters_in(const Config& file) {
    std::vector<RosterVoter> voters;
    for (const NodeConfig* voter : file.voters()) {
        voters.push_back({.id = voter->id,
                          .name = voter->name,
                          .host = voter->workers.host,
                          .port = voter->workers.port,
                          .public_keys = voter->public_keys});
    }
    return voters;
}

Rosters::Rosters(std::vector<RosterVoter> of_file, std::vector<RosterVoter> remembered)
    : of_file_{std::move(of_file)}, remembered_{std::move(remembered)} {
    for (const RosterVoter& voter : of_file_) list_.push_back(voter.id);
}

void Rosters::take(const SuppliedRoster& supplied) {
    if (!are_different_meshes(supplied.mesh, mesh_)) {
        supplied_[supplied.sender] = supplied;
        remembered_.clear();
    } else if (const auto before = supplied_.find(supplied.sender);
               before != supplied_.end() && before->second.mesh == protocol::MeshId{}) {
        supplied_.erase(before);  // It did not know its mesh then.
    }
    choose();
}

void Rosters::set_list(std::vector<NodeId> list) {
    list_ = std::move(list);
    choose();
}

void Rosters::set_mesh(protocol::MeshId mesh) {
    mesh_ = mesh;
    std::erase_if(supplied_, [&](const auto& entry) { return are_different_meshes(entry.second.mesh, mesh); });
    if (are_different_meshes(followed_.mesh, mesh)) followed_ = {};
    choose();
}

// Until a voter of the list has supplied one, any roster is better than none.
std::vector<const SuppliedRoster*> Rosters::counted() const {
    const auto is_listed = [&](const auto& entry) { return std::ranges::contains(list_, entry.first); };
    const bool takes_all = std::ranges::none_of(supplied_, is_listed);
    std::vector<const SuppliedRoster*> rosters;
    for (const auto& entry : supplied_) {
        if (takes_all || is_listed(entry)) rosters.push_back(&entry.second);
    }
    return rosters;
}

void Rosters::choose() {
    const std::vector<const SuppliedRoster*> rosters = counted();
    const auto voters_with = [&](const SuppliedRoster& one) {
        return std::ranges::count(rosters, one.digest, &SuppliedRoster::digest);
    };
    for (const SuppliedRoster* other : rosters) {
        if (voters_with(*other) > voters_with(followed_)) followed_ = *other;
    }
}

std::vector<RosterVoter> Rosters::supplied_voters() const {
    if (!followed_.roster) return {};
    std::vector<RosterVoter> voters = followed_.roster->voters;
    for (const SuppliedRoster* other : counted()) {
        if (other->digest == followed_.digest) continue;
        voters.append_range(other->roster->voters);
    }
    return voters;
}

std::vector<RosterVoter> Rosters::places() const {
    std::vector<RosterVoter> all = supplied_voters();
    all.append_range(of_file_);
    all.append_range(remembered_);

    std::map<NodeId, std::vector<std::string>> keys;
    std::vector<RosterVoter> places;
    for (const RosterVoter& voter : all) {
        for (const std::string& key : voter.public_keys) {
            if (!std::ranges::contains(keys[voter.id], key)) keys[voter.id].push_back(key);
        }
        const auto is_same = [&](const RosterVoter& place) {
            return place.id == voter.id && place.host == voter.host && place.port == voter.port;
        };
        if (std::ranges::none_of(places, is_same)) places.push_back(voter);
    }
    for (RosterVoter& place : places) place.public_keys = keys[place.id];
    return places;
}

bool Rosters::is_retired(NodeId voter) const {
    return followed_.roster && !std::ranges::contains(supplied_voters(), voter, &RosterVoter::id);
}

protocol::Setup Rosters::complete(protocol::Setup of_file) const {
    if (!followed_.roster) return of_file;
    const protocol::Roster& roster = *followed_.roster;
    protocol::Setup setup = std::move(of_file);
    setup.params = roster.params;
    setup.elections = roster.elections;
    setup.dynamic = roster.dynamic;
    setup.config_hash = roster.config_hash;
    if (setup.session_timeout == Local{}.session_timeout) setup.session_timeout = roster.session_timeout;

    std::map<NodeId, protocol::Member> members;
    for (const RosterVoter& voter : supplied_voters()) {
        members.try_emplace(
            voter.id, protocol::Member{
                          .id = voter.id, .name = voter.name, .priority = voter.priority, .metadata = voter.metadata});
    }
    for (const protocol::Member& member : setup.members) members.try_emplace(member.id, member);
    setup.members.clear();
    for (auto& [id, member] : members) setup.members.push_back(std::move(member));
    return setup;
}

}  // namespace bellwether::node
