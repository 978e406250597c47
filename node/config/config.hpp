// The configuration file, which describes the whole mesh and is the same on every host. Reading it reports all errors
// at once, each with its place; a Config has passed all checks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/config_error.hpp"
#include "node/config/health_check.hpp"
#include "node/config/values.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/types.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::node {

inline constexpr std::size_t max_cluster_name = 64;
inline constexpr std::size_t max_node_name = 32;
inline constexpr std::size_t max_group_name = 32;
// For one node: the old and the new key while keys are changed, and some spare.
inline constexpr std::size_t max_public_keys = 8;
inline constexpr std::size_t max_file_bytes = std::size_t{4} << 20U;
// The workers' secret key is `workers.secret` in the folder of the secret keys.
inline constexpr std::string_view workers_key_name = "workers";

enum class Role : std::uint8_t { voter, observer };
[[nodiscard]] std::string_view to_string(Role role);

enum class SecurityMode : std::uint8_t {
    off,
    accept,  // Listens in plain text, connects either way.
    serve,  // Listens with CURVE encryption, connects either way.
    enforce,  // Listens and connects with CURVE encryption only.
};
[[nodiscard]] std::string_view to_string(SecurityMode mode);

struct Security {
    SecurityMode mode = SecurityMode::off;
    // parse() makes a relative path start from the folder of the configuration file.
    std::filesystem::path secret_key_dir = "keys";
    bool allow_plaintext = false;
};

// Which local processes may read the status and the leader. Commands always need the group of [local].
enum class Watchers : std::uint8_t { group, everybody };

struct Local {
    std::string group;  // Owns the run directory and its sockets; empty: the group of the daemon.
    Place group_place;  // errors_on_this_host() reports here that the group does not exist.
    Watchers watch = Watchers::group;
    std::optional<Endpoint> tcp;  // Publishes the leader topic on this port too; loopback only.
    protocol::Duration session_timeout = std::chrono::seconds{10};
};

// [workers] in the file of a mesh: its voters serve hosts that have no entry there.
struct Workers {
    std::vector<std::string> public_keys;  // That all workers share. Z85, 40 characters each.
    std::size_t max = 256;  // So many each voter serves.
};

struct NodeConfig {
    std::string name;
    protocol::NodeId id{};
    Role role = Role::voter;
    protocol::Priority priority{1};
    // Where the other nodes connect to it. An observer needs none; it has them if it was a voter until now.
    Endpoint heartbeat;
    Endpoint vote;
    Endpoint workers;  // Where workers connect to this voter; port 0 if they do not.
    std::optional<Endpoint> bind;  // Port 0 stands for the ports of `heartbeat` and `vote`.
    std::optional<Endpoint> http;  // Instead of that of [http].
    std::map<protocol::ElectionName, protocol::Priority> priorities;  // In elections where it has another one.
    std::vector<std::string> public_keys;  // Z85, 40 characters each.
    std::vector<std::uint8_t> metadata;  // Encoded as a msgpack map; empty if there is none.

    [[nodiscard]] bool is_voter() const { return role == Role::voter; }
    [[nodiscard]] bool has_address() const { return heartbeat.port != 0 && vote.port != 0; }
    [[nodiscard]] protocol::Priority priority_in(const protocol::ElectionName& election) const;

    // The address on which the node listens for connections to `endpoint`, which is `heartbeat`, `vote` or `workers`.
    [[nodiscard]] Endpoint listener(const Endpoint& endpoint) const;
};

struct Config {
    std::filesystem::path file;
    std::string cluster;
    bool established = false;  // The mesh has run before, so a node without state is a new host or has a new disk.
    protocol::FirstBoot first_boot = protocol::FirstBoot::majority;
    protocol::Params params;
    protocol::ElectionSettings election;  // The settings of the election "default".
    std::map<protocol::ElectionName, protocol::ElectionSettings> elections;  // The other elections in the file.
    Security security;
    Local local;
    std::optional<Endpoint> http;  // Where each node answers over HTTP, besides http.sock.
    std::vector<std::string> http_names;  // More host names that requests may use, in lower case; "*" is any.
    HealthCheck health;
    std::optional<Workers> workers;
    // The file that all workers share. Its `nodes` are voters with only a name, an id, `workers` and public keys; the
    // timing and the elections come from those voters.
    bool is_for_workers = false;
    std::vector<NodeConfig> nodes;  // In the order of the file. At least one voter has a priority above 0.
    // Nodes that still vote, though the file names them no more: as in the last file that did. Empty in a file.
    std::vector<NodeConfig> departing;
    std::vector<protocol::NodeId> present_voters;  // Those that vote now, whatever their role. Empty in a file.
    ConfigErrors warnings;  // Valid settings that are probably not intended.
    ConfigErrors advice;  // The same, but only `bellwether check` mentions them.
    // Listeners that need the same port. `bellwether check` refuses them; the nodes that get their ports still start.
    ConfigErrors collisions;

    // The settings of any election. In an election that the file does not name, only sessions can lead.
    [[nodiscard]] protocol::ElectionSettings settings_of(const protocol::ElectionName& name) const;
    [[nodiscard]] protocol::ElectionSettings unnamed_election() const;

    [[nodiscard]] const NodeConfig* find(std::string_view name) const;  // Null if there is none.
    // The node that has the name of this host, with or without its domain; null if there is none.
    [[nodiscard]] const NodeConfig* find_for_host(std::string_view host_name) const;

    [[nodiscard]] std::vector<const NodeConfig*> voters() const;  // Sorted by id.
    [[nodiscard]] std::vector<const NodeConfig*> all_nodes() const;  // Those that depart, too.
    [[nodiscard]] std::size_t quorum() const { return voters().size() / 2 + 1; }
    [[nodiscard]] std::size_t survivable_failures() const { return voters().size() - quorum(); }

    // All settings on which the nodes must agree, as text that does not depend on the order or the wording of the file.
    // If `status` shows different hashes for two nodes, a diff of these texts shows the reason.
    [[nodiscard]] std::string safety_settings() const;
    [[nodiscard]] std::uint64_t safety_hash() const;  // Sent in heartbeats.
};

struct PortRange {
    std::uint16_t first{};
    std::uint16_t last{};
};

// The range from which this host takes the ports of outgoing connections; nothing if it cannot be read.
[[nodiscard]] std::optional<PortRange> ephemeral_ports();

// Whether the file must contain its keys already. If they are made next, it is no error that they are missing or that
// the network is open without them.
enum class Keys : std::uint8_t { needed, to_come };

// Never throws, whatever the text contains. `file` is not read: errors name it, and relative paths start from its
// folder.
[[nodiscard]] std::expected<Config, ConfigErrors> parse(std::string_view text, const std::filesystem::path& file,
                                                        std::optional<PortRange> ephemeral = ephemeral_ports(),
                                                        Keys keys = Keys::needed);

// The text of the file, or the reason why it cannot be read.
[[nodiscard]] std::expected<std::string, ConfigError> read_file(const std::filesystem::path& file);

// A file that cannot be read is one error without a place.
[[nodiscard]] std::expected<Config, ConfigErrors> load(const std::filesystem::path& file);

}  // namespace bellwether::node
