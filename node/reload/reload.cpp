#include "node/reload/reload.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/config/setup.hpp"
#include "node/mesh/tcp_port.hpp"
#include "node/reload/restart_order.hpp"
#include "protocol/base/advice.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::node {
namespace {

// A file with security.mode = "off" may omit the keys. A daemon that uses encryption would take that for removed keys.
std::optional<std::string> missing_key(const Config& running, const Config& read) {
    for (const NodeConfig& node : read.nodes) {
        if (!node.public_keys.empty()) continue;
        return fmt::format(
            "{}: {} has no public_key, and this daemon runs with security.mode = {}: keep its key in the file until "
            "all daemons run without encryption",
            running.file.string(), node.name, quote(to_string(running.security.mode)));
    }
    return std::nullopt;
}

std::string names_of(const std::vector<const NodeConfig*>& nodes) {
    std::vector<std::string> names;
    names.reserve(nodes.size());
    for (const NodeConfig* node : nodes) names.push_back(node->name);
    return fmt::format("{}", fmt::join(first_of(names), ", "));
}

bool has_id(const std::vector<NodeConfig>& nodes, protocol::NodeId id) {
    return std::ranges::any_of(nodes, [&](const NodeConfig& node) { return node.id == id; });
}

bool has_same_voters(const Config& a, const Config& b) {
    return std::ranges::equal(a.voters(), b.voters(), {}, &NodeConfig::id, &NodeConfig::id);
}

std::string in_effect_now(const std::vector<std::string>& settings) {
    return fmt::format("in effect now: {}", fmt::join(first_of(settings), ", "));
}

// Only the protocol knows whether a table has found room, so the lines about the file are corrected afterwards.
void tell_lack_of_room(std::vector<std::string>& lines, std::vector<std::string> applied,
                       const std::vector<protocol::ElectionName>& waiting) {
    if (waiting.empty()) return;
    std::erase(lines, in_effect_now(applied));
    std::vector<std::string> tables;
    for (const protocol::ElectionName& name : waiting) {
        const std::string& table = tables.emplace_back("elections." + name.str());
        std::erase_if(applied, [&](const std::string& key) { return key == table || key.starts_with(table + '.'); });
    }
    if (!applied.empty()) lines.insert(lines.begin(), in_effect_now(applied));
    lines.push_back(fmt::format(
        "not in effect until there is room: {}. This node has {} elections, as many as it may, and may not start again "
        "meanwhile: see {}",
        fmt::join(first_of(tables), ", "), protocol::max_elections, protocol::manual::too_many_elections));
}

}  // namespace

Reload::Reload(Config running, StartedNode self, std::string own, std::vector<protocol::NodeId> voters, IdFile* ids)
    : running_{std::move(running)},
      self_{std::move(self)},
      own_{std::move(own)},
      voters_{std::move(voters)},
      ids_{ids},
      queue_{running_.file,
             [this] { return [this, mesh = present()](Config file) { return check(std::move(file), mesh); }; }} {
    for (const NodeConfig* voter : voters_.empty() ? running_.voters() : std::vector<const NodeConfig*>{}) {
        voters_.push_back(voter->id);
    }
}

PresentMesh Reload::present() const {
    PresentMesh mesh{.nodes = running_.nodes,
                     .voters = voters_,
                     .established = running_.established,
                     .hears_other_mesh = hears_other_mesh_};
    for (const NodeConfig* voter : running_.voters()) mesh.wanted_voters.push_back(voter->id);
    mesh.nodes.append_range(gone_);
    if (ids_ != nullptr) mesh.nodes.append_range(ids_->nodes());
    return mesh;
}

// Runs on its own thread. The members that it reads do not change until it has finished.
Reload::Queue::Result Reload::check(Config file, const PresentMesh& mesh) const {
    Reading reading;
    reading.file = std::move(file);
    const NodeConfig* self = reading.file.find(self_.name);
    if (self == nullptr) {
        return refuse_with(
            fmt::format("{}: has no node {} any more. If that is not meant, restore the file; otherwise see {}",
                        running_.file.string(), self_.name, protocol::manual::removing));
    }
    if (const NodeConfig* running = running_.find(self_.name); self->id != running->id) {
        return refuse_with(
            fmt::format("{}: {} has the id {} now, and {} in the file: nodes recognise each other by their ids, so "
                        "restore the old one; to choose which node leads, change the priorities",
                        running_.file.string(), self_.name, running->id.value, self->id.value));
    }
    reading.next = after_reload(running_, reading.file, self_);
    if (running_.security.mode != SecurityMode::off) {
        if (const auto refusal = missing_key(running_, reading.file)) return refuse_with(*refusal);
        auto own = read_key_pair_of(reading.next, *reading.next.find(self_.name), ::geteuid());
        if (!own) return refuse_with(own.error());
        reading.own = *std::move(own);
    }
    if (std::vector<std::string> dangers = dangers_of(reading.file, mesh); !dangers.empty()) {
        for (std::string& danger : dangers) danger.insert(0, running_.file.string() + ": ");
        return std::unexpected{std::move(dangers)};
    }
    if (const NodeConfig& next = *reading.next.find(self_.name); serves_workers(reading.next, next)) {
        const std::string why = why_not_listen(next.listener(next.workers), "workers");
        if (!why.empty())
            return refuse_with(fmt::format("{}: {} cannot serve workers: {}", running_.file.string(), self_.name, why));
    }
    if (ids_ != nullptr) ids_->remember(reading.file, *self);
    describe_changes(reading);
    if (const auto warning = warning_of_two_meshes(reading.file, mesh)) reading.changes.push_back(*warning);
    return reading;
}

void Reload::describe_changes(Reading& reading) const {
    std::vector<std::string>& lines = reading.changes;
    const auto rekeyed = rekeyed_nodes(running_, reading.file);
    if (reading.own && !rekeyed.empty()) {
        lines.push_back(fmt::format("the public keys of {} have changed", fmt::join(first_of(rekeyed), ", ")));
    }
    if (reading.own && reading.own->public_key != own_) lines.emplace_back("this node has a new secret key");
    reading.applied = differences(running_, reading.next);
    if (!reading.applied.empty()) lines.push_back(in_effect_now(reading.applied));
    if (!has_same_voters(running_, reading.next)) {
        lines.push_back(
            fmt::format("the voters become {}, one after the other: `bellwether status` shows how far that is",
                        names_of(reading.next.voters())));
    }
    reading.after_restart = first_of(differences(reading.next, reading.file));
    if (!reading.after_restart.empty()) {
        lines.push_back(fmt::format("in effect after a restart: {}", fmt::join(reading.after_restart, ", ")));
    }
    if (lines.empty()) {
        lines.push_back(nothing_has_changed(running_.file));
        return;
    }
    // A template may have written the file, and then no person has seen what `bellwether check` says of it.
    std::vector<std::string> warnings;
    warnings.reserve(reading.file.warnings.size());
    for (const ConfigError& warning : reading.file.warnings) warnings.push_back(to_line(running_.file, warning));
    for (const std::string& warning : first_of(warnings, lines)) lines.push_back(warning_prefix + warning);
}

void Reload::take(const Hands& hands) {
    queue_.take([&](Reading& reading) { return apply(reading, hands); }, hands.answer);
}

protocol::ControlReply Reload::apply(Reading& reading, const Hands& hands) {
    auto& [file, next, own, changes, applied, after_restart] = reading;
    if (!after_restart.empty()) changes.push_back(how_to_restart(next, file, hands.restart_order()));
    gone_.insert_range(gone_.begin(), running_.nodes);
    running_ = std::move(next);
    waiting_for_restart_ = std::move(after_restart);
    std::erase_if(gone_, [&](const NodeConfig& node) { return has_id(running_.nodes, node.id); });
    if (own) own_ = own->public_key;
    const Config config = this->config();
    hands.apply({.config = config,
                 .self = *config.find(self_.name),
                 .own = own ? &*own : nullptr,
                 .after_restart = file.find(self_.name)});
    if (hands.tables_without_room) tell_lack_of_room(changes, applied, hands.tables_without_room());
    return accept_reload(changes);
}

bool Reload::note_voters(std::vector<protocol::NodeId> voters) {
    const auto kept = [this] {
        const Config now = config();
        const NodeConfig& own = *now.find(self_.name);
        return std::tuple{now.departing.size(), check_of(now, own), serves_workers(now, own)};
    };
    const auto before = kept();
    voters_ = std::move(voters);
    return kept() != before;
}

std::string Reload::name_of(protocol::NodeId id) const {
    for (const auto* nodes : {&running_.nodes, &gone_}) {
        for (const NodeConfig& node : *nodes) {
            if (node.id == id) return node.name;
        }
    }
    return fmt::format("node {}", id.value);
}

Config Reload::config() const {
    Config config = running_;
    config.present_voters = voters_;
    for (NodeConfig node : gone_) {
        if (!std::ranges::contains(voters_, node.id)) continue;
        node.role = Role::observer;
        if (running_.find(node.name) != nullptr) node.name += "-" + std::to_string(node.id.value);
        config.departing.push_back(std::move(node));
    }
    return config;
}

}  // namespace bellwether::node
