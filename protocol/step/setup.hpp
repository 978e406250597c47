// What a node is told at its start, and anew by the event Changed: which node it is, the other nodes, the numbers.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/params.hpp"
#include "protocol/base/types.hpp"

namespace bellwether::protocol {

inline constexpr Duration usual_trial = 10s;  // Work that has run for so long has lasted (25.1).

struct Member {
    NodeId id{};
    std::string name{};
    bool voter = true;
    bool speaks = true;  // An observer that has an address may have been a voter until now, and still be one.
    Priority priority{1};
    std::vector<std::uint8_t> metadata{};  // msgpack map; told to every subscriber while this node leads.
};

// Names one state of a metadata map: 0 is the empty one.
[[nodiscard]] std::uint32_t metadata_version(const std::vector<std::uint8_t>& metadata);

// How many voters of the file a mesh needs for its very first election.
enum class FirstBoot : std::uint8_t { majority, all };

struct Setup {
    std::string cluster{};
    NodeId self{};
    std::vector<Member> members{};  // All of the mesh, self included, sorted by id; at least one voter.
    Params params{};
    std::vector<std::pair<ElectionName, ElectionSettings>> elections{};  // Those the file declares; "default" is one.
    ElectionSettings dynamic{};  // For elections it does not.
    Duration session_timeout = 10s;  // A session that says nothing for so long has ended.
    bool established{};  // This mesh has run before: a node without state takes no start for its first one.
    bool is_checked{};  // A check says whether this host is fit to lead.
    std::uint64_t config_hash{};  // Shown in status, compared by people.
    std::string version{};  // Of the program, told to the other nodes for their status.
    FirstBoot first_boot = FirstBoot::majority;
    std::size_t max_workers{};  // So many this voter serves; 0: none.
    // Not 0: this node is a worker, and `self` is `worker_id`. Its life has no order, so its announcements and its
    // status carry this incarnation, which rises from start to start.
    Incarnation worker_start{};
    Duration trial = usual_trial;  // Only simulations change it.

    [[nodiscard]] bool is_worker() const { return worker_start != Incarnation{}; }
    [[nodiscard]] const Member& member(NodeId id) const;  // Must exist.
    [[nodiscard]] const Member* find(NodeId id) const;
    [[nodiscard]] const Member& own() const { return member(self); }
    [[nodiscard]] std::vector<NodeId> voters() const;
    [[nodiscard]] std::size_t better_voters() const;  // How many have a better rank than this node.
    [[nodiscard]] std::string_view name_of(NodeId id) const;  // "" for an unknown one.
};

}  // namespace bellwether::protocol
