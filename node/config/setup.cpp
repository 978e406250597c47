#include "node/config/setup.hpp"

#include <grp.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <vector>

#include "node/config/values.hpp"

namespace bellwether::node {

std::optional<gid_t> find_group(const std::string& name) {
    group entry{};
    group* found = nullptr;
    std::vector<char> text(1024);
    while (getgrnam_r(name.c_str(), &entry, text.data(), text.size(), &found) == ERANGE) {
        text.resize(text.size() * 2);
    }
    if (found != nullptr) return entry.gr_gid;
    gid_t number{};
    const char* const end = name.data() + name.size();
    const auto [rest, error] = std::from_chars(name.data(), end, number);
    return error == std::errc{} && rest == end && number <= max_group_id ? std::optional{number} : std::nullopt;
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
    std::sort(members.begin(), members.end(), [](const Member& a, const Member& b) { return a.id < b.id; });
    return members;
}

}  // namespace

HealthCheck check_of(const Config& config, const NodeConfig& self) {
    const bool votes = self.is_voter() || std::ranges::count(config.present_voters, self.id) > 0;
    if (!votes || !config.health.is_set()) return {};
    HealthCheck check = config.health;
    check.directory = config.file.parent_path();
    return check;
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
                .first_boot = config.first_boot};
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
