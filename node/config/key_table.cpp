#include "node/config/key_table.hpp"

#include <algorithm>
#include <array>
#include <cassert>

#include "node/config/key_types.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::node {

namespace {

// To write the default is a change, too: the timeout then no longer follows the network.
KeyValue<Config> campaign_timeout_value() {
    KeyValue<Config> value = key_types::stored(key_types::duration(std::chrono::milliseconds{1}, protocol::max_lease),
                                               &Config::params, &protocol::Params::campaign_timeout);
    value.is_same = [](const Config& a, const Config& b) {
        return a.params.campaign_timeout == b.params.campaign_timeout &&
               a.params.timeout_follows_network == b.params.timeout_follows_network;
    };
    return value;
}

// The same: the timeout then no longer follows the grace of a session.
KeyValue<protocol::ElectionSettings> handover_timeout_value() {
    using protocol::ElectionSettings;
    KeyValue<ElectionSettings> value = key_types::stored(
        key_types::duration(std::chrono::milliseconds{1}, protocol::max_hold), &ElectionSettings::handover_timeout);
    value.is_same = [](const ElectionSettings& a, const ElectionSettings& b) {
        return a.handover_timeout == b.handover_timeout && a.timeout_follows_grace == b.timeout_follows_grace;
    };
    return value;
}

// A key of [workers]. A file without that table differs from every file with it, which has a public key.
KeyValue<Config> of_workers(const KeyValue<Workers>& value) {
    const auto opened = [](Config& config) -> Workers& {
        return config.workers ? *config.workers : config.workers.emplace();
    };
    return {.read = [=](TableReader& reader, std::string_view key,
                        Config& into) { return value.read(reader, key, opened(into)); },
            .is_same =
                [=](const Config& a, const Config& b) {
                    return value.is_same(a.workers.value_or(Workers{}), b.workers.value_or(Workers{}));
                },
            .copy = [=](const Config& from,
                        Config& to) { from.workers ? value.copy(*from.workers, opened(to)) : to.workers.reset(); },
            .text = {}};
}

}  // namespace

// A row: the key; what applies a change; whether nodes compare it; its type and its member; where its line is noted.
// clang-format off

const std::vector<MeshTable>& mesh_tables() {
    using namespace key_types;
    using namespace std::chrono_literals;
    using enum AppliedBy;
    using enum AmongNodes;
    using protocol::Params, protocol::max_hold, protocol::max_lease;
    constexpr std::size_t longest_path = 4096;
    static const std::vector<MeshTable> tables{
        {"", {
            {"cluster", restart, compared, stored(identifier(max_cluster_name), &Config::cluster)},
            {"established", reload, may_differ, stored(boolean(), &Config::established)},
            {"first_boot", reload, may_differ,
             stored(one_of<protocol::FirstBoot>({"majority", "all"}), &Config::first_boot), &Places::first_boot},
        }},
        {"timing", {
            // A lease has at least 4 heartbeats, which limits the heartbeat.
            {"heartbeat", restart, may_differ,
             stored(duration(1ms, max_lease / 4), &Config::params, &Params::heartbeat), &Places::heartbeat},
            {"lease", restart, compared,
             stored(duration(4ms, max_lease), &Config::params, &Params::lease), &Places::lease},
            {"campaign_timeout", restart, may_differ, campaign_timeout_value(), &Places::campaign_timeout},
            {"clock_drift_ppm", restart, compared,
             stored(integer<std::uint32_t>(0, 100'000), &Config::params, &Params::clock_drift_ppm)},
        }},
        {"security", {
            {"mode", restart, may_differ,
             stored(one_of<SecurityMode>({"off", "accept", "serve", "enforce"}), &Config::security, &Security::mode),
             &Places::security_mode},
            {"secret_key_dir", restart, may_differ,
             stored(read_by(&TableReader::directory, longest_path), &Config::security, &Security::secret_key_dir)},
            {"allow_plaintext", restart, may_differ,
             stored(boolean(), &Config::security, &Security::allow_plaintext), &Places::allow_plaintext},
        }},
        {"local", {
            {"group", restart, may_differ,
             stored(read_by(&TableReader::group, max_group_name), &Config::local, &Local::group),
             &Places::local_group},
            {"watch", restart, may_differ,
             stored(one_of<Watchers>({"group", "everybody"}), &Config::local, &Local::watch)},
            {"tcp", restart, may_differ,
             stored(read_by(&TableReader::local_endpoint), &Config::local, &Local::tcp), &Places::local_tcp},
            // Sessions send a sign of life each second.
            {"session_timeout", reload, may_differ,
             stored(duration(2s, max_hold), &Config::local, &Local::session_timeout)},
        }},
        {"http", {
            {"listen", restart, may_differ, stored(read_by(&TableReader::http), &Config::http), &Places::http},
            {"names", restart, may_differ, stored(read_by(&TableReader::host_names), &Config::http_names)},
        }},
        {"health", {
            {"command", reload, compared,
             stored(lines(longest_path), &Config::health, &HealthCheck::command), &Places::health_command},
            {"file", reload, compared,
             stored(one_line(longest_path), &Config::health, &HealthCheck::file), &Places::health_file},
            {"interval", reload, compared, stored(duration(100ms, max_hold), &Config::health, &HealthCheck::interval)},
            {"timeout", reload, compared,
             stored(duration(10ms, max_hold), &Config::health, &HealthCheck::timeout), &Places::health_timeout},
            {"rise", reload, compared, stored(integer<std::uint16_t>(1, 1000), &Config::health, &HealthCheck::rise)},
            {"fall", reload, compared, stored(integer<std::uint16_t>(1, 1000), &Config::health, &HealthCheck::fall)},
        }},
        {"workers", {
            {"public_key", reload, may_differ,
             of_workers(stored(read_by(&TableReader::texts, 1, max_public_keys), &Workers::public_keys)),
             &Places::workers_key},
            {"max", reload, may_differ,
             of_workers(stored(integer<std::size_t>(1, protocol::most_workers), &Workers::max))},
        }},
    };
    return tables;
}

const ElectionKeys& election_keys() {
    using namespace key_types;
    using namespace std::chrono_literals;
    using enum AppliedBy;
    using enum AmongNodes;
    using protocol::Candidacy, protocol::ElectionSettings, protocol::max_hold;
    static const ElectionKeys keys{
        {"candidate", restart, compared,
         stored(one_of<Candidacy>({"node", "session"}), &ElectionSettings::candidate), &ElectionPlaces::candidate},
        {"preempt", reload, compared, stored(boolean(), &ElectionSettings::preempt)},
        {"preempt_delay", reload, compared, stored(duration(0ns, max_hold), &ElectionSettings::preempt_delay)},
        {"handover_timeout", reload, compared, handover_timeout_value(), &ElectionPlaces::handover_timeout},
        {"required", reload, may_differ, stored(boolean(), &ElectionSettings::required)},
        {"overdue_after", reload, may_differ,
         stored(duration(1s, std::chrono::days{1000}), &ElectionSettings::overdue_after), &ElectionPlaces::overdue_after},
    };
    return keys;
}

// A daemon also keeps the id and the endpoints of its own node until it restarts: see after_reload().
const NodeKeys& node_keys() {
    using namespace key_types;
    using enum AppliedBy;
    using enum AmongNodes;
    using protocol::NodeId, protocol::Priority, protocol::max_priority;
    static const NodeKeys keys{
        {"name", reload, compared, stored(identifier(max_node_name), &NodeConfig::name), &NodePlaces::name},
        // Nodes compare these two as their list of voters.
        {"id", reload, may_differ,
         stored(integer<std::uint16_t>(1, 65535), &NodeConfig::id, &NodeId::value), &NodePlaces::id},
        {"role", reload, may_differ, stored(one_of<Role>({"voter", "observer"}), &NodeConfig::role), &NodePlaces::role},
        {"priority", reload, compared,
         stored(integer<std::uint16_t>(0, max_priority), &NodeConfig::priority, &Priority::value),
         &NodePlaces::priority},
        {"heartbeat", reload, may_differ,
         stored(read_by(&TableReader::endpoint), &NodeConfig::heartbeat), &NodePlaces::heartbeat},
        {"vote", reload, may_differ, stored(read_by(&TableReader::endpoint), &NodeConfig::vote), &NodePlaces::vote},
        {"workers", reload, may_differ,
         stored(read_by(&TableReader::endpoint), &NodeConfig::workers), &NodePlaces::workers},
        {"bind", restart, may_differ, stored(read_by(&TableReader::bind), &NodeConfig::bind), &NodePlaces::bind},
        {"http", restart, may_differ, stored(read_by(&TableReader::http), &NodeConfig::http), &NodePlaces::http},
        {"public_key", reload, may_differ,
         stored(read_by(&TableReader::texts, 1, max_public_keys), &NodeConfig::public_keys), &NodePlaces::public_key},
        {"metadata", reload, may_differ,
         stored(read_by(&TableReader::metadata), &NodeConfig::metadata), &NodePlaces::metadata},
    };
    return keys;
}

// clang-format on

const MeshKeys& mesh_keys(std::string_view table) {
    const auto found = std::ranges::find(mesh_tables(), table, &MeshTable::name);
    assert(found != mesh_tables().end());
    return found->keys;
}

std::string home_of(std::string_view key) {
    constexpr std::array vague{"mode", "listen", "names", "file", "interval", "timeout", "public_key", "max"};
    if (std::ranges::contains(vague, key)) return "";
    const auto is_that_key = [&](const auto& row) { return row.name == key; };
    if (std::ranges::any_of(election_keys(), is_that_key)) return "it belongs below a line [election]";
    for (const MeshTable& table : mesh_tables()) {
        if (std::ranges::none_of(table.keys, is_that_key)) continue;
        return table.name.empty() ? "it belongs at the top of the file, above all tables"
                                  : "it belongs below a line [" + std::string{table.name} + "]";
    }
    return "";
}

}  // namespace bellwether::node
