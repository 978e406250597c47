#include "node/config/setup.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <vector>

#include "node/config/values.hpp"

namespace bellwether::node {

namespace {

// Calls one of glibc's reentrant lookups. The entry points into `text`.
template <class Entry, class Key>
std::optional<Entry> entry_of(int (*look_up)(Key, Entry*, char*, std::size_t, Entry**), Key key,
                              std::vector<char>& text) {
    Entry entry{};
    Entry* found = nullptr;
    text.resize(1024);
    while (look_up(key, &entry, text.data(), text.size(), &found) == ERANGE) text.resize(text.size() * 2);
    return found == nullptr ? std::nullopt : std::optional{entry};
}

bool is_listed_in(const passwd& user, gid_t gid) {
    std::vector<char> text;
    const auto found = entry_of(::getgrgid_r, gid, text);
    if (!found) return user.pw_gid == gid;
    for (char** member = found->gr_mem; *member != nullptr; ++member) {
        if (std::string_view{*member} == user.pw_name) return true;
    }
    return user.pw_gid == gid;
}

// The kernel knows best: this process may have the group from its unit, or a capability.
bool may_give_files_to(gid_t gid) {
    const int trial = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (trial < 0) return true;
    const bool may = ::fchown(trial, static_cast<uid_t>(-1), gid) == 0;
    ::close(trial);
    return may;
}

}  // namespace

std::optional<gid_t> find_group(const std::string& name) {
    std::vector<char> text;
    if (const auto found = entry_of(::getgrnam_r, name.c_str(), text)) return found->gr_gid;
    gid_t number{};
    const char* const end = name.data() + name.size();
    const auto [rest, error] = std::from_chars(name.data(), end, number);
    return error == std::errc{} && rest == end && number <= max_group_id ? std::optional{number} : std::nullopt;
}

std::optional<ConfigError> group_obstacle(const Config& config, uid_t user) {
    const Local& local = config.local;
    const auto gid = local.group.empty() ? std::nullopt : find_group(local.group);
    if (!gid || (user == ::geteuid() ? may_give_files_to(*gid) : user == 0)) return std::nullopt;
    std::vector<char> text;
    const auto entry = entry_of(::getpwuid_r, user, text);
    if (entry && is_listed_in(*entry, *gid)) return std::nullopt;
    return ConfigError{local.group_place.line, local.group_place.column,
                       "local.group: the user " + (entry ? std::string{entry->pw_name} : std::to_string(user)) +
                           " of the daemon is not in the group " + quote(local.group) +
                           ": add it to that group, or give its unit SupplementaryGroups=" + std::to_string(*gid)};
}

ConfigErrors errors_on_this_host(const Config& config) {
    ConfigErrors errors;
    if (const std::string& group = config.local.group; !group.empty() && !find_group(group)) {
        report(errors, config.local.group_place,
               "local.group: this host has no group " + quote(group) +
                   ": create it, name one that exists on every host, or give its number");
    }
    return errors;
}

using protocol::Member;
using protocol::Setup;

namespace {

Member member_of(const NodeConfig& node) {
    return {.id = node.id,
            .name = node.name,
            .voter = node.is_voter(),
            .speaks = node.has_address(),
            .priority = node.priority,
            .metadata = node.metadata};
}

std::vector<Member> members_of(const Config& config) {
    std::vector<Member> members;
    for (const NodeConfig* node : config.all_nodes()) members.push_back(member_of(*node));
    std::ranges::sort(members, [](const Member& a, const Member& b) { return a.id < b.id; });
    return members;
}

bool votes(const Config& config, const NodeConfig& self) {
    return self.is_voter() || std::ranges::contains(config.present_voters, self.id);
}

}  // namespace

HealthCheck check_of_worker(const Config& config) {
    if (!config.health.is_set()) return {};
    HealthCheck check = config.health;
    check.directory = config.file.parent_path();
    return check;
}

HealthCheck check_of(const Config& config, const NodeConfig& self) {
    return votes(config, self) ? check_of_worker(config) : HealthCheck{};
}

bool serves_workers(const Config& config, const NodeConfig& self) {
    // A node that has left the file may still vote with the id of the workers.
    const bool is_id_taken = std::ranges::contains(config.present_voters, protocol::worker_id) ||
                             std::ranges::contains(config.departing, protocol::worker_id, &NodeConfig::id);
    return config.workers && self.workers.port != 0 && votes(config, self) && !is_id_taken;
}

Setup setup_of_worker(const Config& config, std::string_view name, protocol::Incarnation start,
                      std::string_view version) {
    Setup setup{.cluster = config.cluster,
                .self = protocol::worker_id,
                .elections = {{protocol::ElectionName{}, config.unnamed_election()}},
                .dynamic = config.unnamed_election(),
                .session_timeout = config.local.session_timeout,
                .is_checked = config.health.is_set(),
                .version = std::string{version},
                .worker_start = start};
    for (const NodeConfig* voter : config.voters()) setup.members.push_back({.id = voter->id, .name = voter->name});
    setup.members.push_back({.id = protocol::worker_id,
                             .name = std::string{name},
                             .voter = false,
                             .speaks = false,
                             .priority = {protocol::max_priority}});
    return setup;
}

Setup setup_of(const Config& config, const NodeConfig& self, std::string_view version) {
    Setup setup{.cluster = config.cluster,
                .self = self.id,
                .members = members_of(config),
                .params = config.params,
                .elections = {},
                .dynamic = config.unnamed_election(),
                .session_timeout = config.local.session_timeout,
                .established = config.established,
                .is_checked = check_of(config, self).is_set(),
                .config_hash = config.safety_hash(),
                .version = std::string{version},
                .first_boot = config.first_boot,
                .max_workers = config.workers && serves_workers(config, self) ? config.workers->max : 0};
    setup.elections.emplace_back(protocol::ElectionName{}, config.election);
    for (const auto& [name, settings] : config.elections) {
        protocol::ElectionSettings& own = setup.elections.emplace_back(name, settings).second;
        own.priority = self.priority_in(name);
        for (const NodeConfig& node : config.nodes) {
            if (node.priorities.contains(name)) own.priorities[node.id] = node.priority_in(name);
        }
    }
    return setup;
}

}  // namespace bellwether::node
