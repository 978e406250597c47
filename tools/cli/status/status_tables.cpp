#include "tools/cli/status/status_tables.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "node/config/config_error.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/work_state.hpp"
#include "tools/cli/status/shard_table.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

using protocol::Duration;
using protocol::ElectionStatus;
using protocol::MeshForecast;
using protocol::PeerStatus;
using protocol::Status;

namespace {

constexpr std::size_t most_elections = 20;

// 0 means that it was not measured.
std::string in_milliseconds(Duration duration) {
    if (duration == Duration{}) return "-";
    char text[32];
    std::snprintf(text, sizeof text, "%.1f ms", std::chrono::duration<double, std::milli>{duration}.count());
    return text;
}

Cell next_leader(const std::string& leader, const std::string& election, const MeshForecast* forecast) {
    if (leader.empty() || forecast == nullptr) return "-";
    const std::string heir = forecast->heir_of(leader, election);
    return heir.empty() ? Cell{"none", Colour::doubtful} : Cell{heir};
}

std::string own_part(const ElectionStatus& election) {
    const std::string role = protocol::text(election.role);
    const std::string& hindrance = election.hindrance;
    return role + (hindrance.empty() ? "" : ": " + hindrance);
}

// A node, and the nodes that it hears. For this node that is in the status; for its peers it comes from their
// acknowledgements.
struct Listener {
    protocol::NodeId id{};
    std::string name;
    std::set<protocol::NodeId> hears;
    bool known{};  // False if this node does not hear it, and so cannot know what it hears.
};

// Sorted by id, so that the table looks the same on every node.
std::vector<Listener> listeners_of(const Status& status) {
    Listener self{.id = status.self, .name = status.name, .hears = {}, .known = true};
    std::vector<Listener> all;
    for (const PeerStatus& peer : status.peers) {
        all.push_back({peer.id, peer.name, {std::from_range, peer.hears}, status.hears(peer)});
        if (all.back().known) self.hears.insert(peer.id);
    }
    all.push_back(std::move(self));
    std::ranges::sort(all, [](const Listener& a, const Listener& b) { return a.id < b.id; });
    return all;
}

Cell hearing(const Listener& listener, protocol::NodeId speaker) {
    if (listener.id == speaker) return ".";
    if (!listener.known) return "?";
    return listener.hears.contains(speaker) ? Cell{"yes"} : Cell{"NO", Colour::bad};
}

}  // namespace

std::string election_table(const Status& status, const MeshForecast* forecast, const Screen& screen, bool all,
                           const std::optional<protocol::ElectionName>& chosen) {
    const auto stands_out = [&](const ElectionStatus& each) {
        return each.lost_session_left > Duration{} || (chosen && is_meant_by(status, *chosen, each));
    };
    std::vector<const ElectionStatus*> elections;
    for (const ElectionStatus& each : status.elections) {
        const bool has_own_table = is_shown_by_set(status, each) || (status.is_idle(each) && status.is_scheduled(each));
        if (all || !has_own_table || stands_out(each)) elections.push_back(&each);
    }
    const auto others = std::ranges::count_if(elections, [](const auto* each) { return each->set.empty(); });
    const bool is_short = !all && std::cmp_greater(others, most_elections);
    // Shard 2 comes before shard 10.
    const auto place = [&](const ElectionStatus* each) {
        return each->set.empty() ? std::pair{each->name.view(), 0}
                                 : std::pair{std::string_view{each->set}, each->shard + 1};
    };
    if (!status.shard_sets.empty()) {
        std::ranges::stable_sort(elections, [&](const auto* a, const auto* b) { return place(a) < place(b); });
    }
    std::vector<Row> rows{heading({"ELECTION", "LEADER", "IF LEADER FAILS", "TOKEN", "REASON"})};
    std::size_t hidden = 0;
    for (const ElectionStatus* each : elections) {
        const ElectionStatus& election = *each;
        const std::string name = election.name.str();
        const std::string leader = status.name_of(election.leader);
        const bool may_hang = rows.size() <= most_elections && is_long_awaited(status, election);
        if (is_short && !status.lacks_leader(election) && !stands_out(election) && !may_hang) {
            ++hidden;
            continue;
        }
        rows.push_back({name, leader_of(status, election),
                        next_leader(leader, name, status.is_waking() ? nullptr : forecast),
                        leader.empty() ? "-" : protocol::text(election.token), how_it_is_led(status, election)});
    }
    return (rows.size() > 1 ? table(rows, screen) : "") +
           (hidden == 0 ? "" : std::to_string(hidden) + " elections are as usual; --verbose shows all\n");
}

std::string own_table(const Status& status, const Screen& screen) {
    std::vector<Row> rows{heading({"ELECTION", "LEASE LEFT", "THIS NODE"})};
    for (const ElectionStatus& election : status.elections) {
        const auto lease = election.lease_left;
        rows.push_back({election.name.str(), lease == Duration{} ? "-" : protocol::text(lease), own_part(election)});
    }
    return table(rows, screen);
}

std::string link_table(const Status& status, const Screen& screen) {
    const auto listeners = listeners_of(status);
    std::vector<std::string> head{"HEARS"};
    for (const Listener& listener : listeners) head.push_back(protocol::text(listener.id));
    std::vector<Row> rows{heading(head)};
    for (const Listener& listener : listeners) {
        Row row{protocol::text(listener.id) + " " + listener.name};
        for (const Listener& speaker : listeners) row.push_back(hearing(listener, speaker.id));
        rows.push_back(std::move(row));
    }
    return table(rows, screen);
}

std::string peer_table(const Status& status, const Screen& screen) {
    std::vector<Row> rows{heading({"PEER", "HEARD", "ROUND TRIP + HEARTBEAT", "CONNECTION"})};
    for (const PeerStatus& peer : status.peers) {
        rows.push_back({peer.name, peer.heard_ago ? protocol::text(*peer.heard_ago) + " ago" : "never",
                        in_milliseconds(peer.round_trip), or_dash(peer.security)});
    }
    return table(rows, screen);
}

std::string counter_table(const Status& status, const Screen& screen, bool all) {
    std::vector<Row> rows;
    for (const auto& [name, value] : status.counters) {
        if (all || value > 0) rows.push_back({name, std::to_string(value)});
    }
    const auto refused = status.refused_messages;
    if (all || refused > 0) rows.push_back({"refused_messages", std::to_string(refused)});
    return table(rows, screen);
}

std::string details(const Status& status, const Screen& screen, bool all_counters) {
    std::string text = node::printable(status.name) + ": heartbeat " + protocol::text(status.heartbeat) + ", lease " +
                       protocol::text(status.lease);
    if (const auto& used = status.lease_use.used)
        text += ", at most " + protocol::text(*used) + " of it used in the last hour, apart from outages";
    text += '\n';
    for (const std::string& part : {own_table(status, screen), link_table(status, screen), peer_table(status, screen),
                                    counter_table(status, screen, all_counters)}) {
        if (!part.empty()) text += "\n" + part;
    }
    return text;
}

}  // namespace bellwether::cli
