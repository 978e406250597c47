#include "tools/cli/status/status_tables.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <set>
#include <utility>
#include <vector>

#include "tools/cli/status/findings.hpp"
#include "tools/cli/text/table.hpp"
#include "tools/cli/text/words.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t most_elections = 20;

std::string or_dash(std::string text) { return text.empty() ? "-" : std::move(text); }

// 0 means that it was not measured.
std::string from_microseconds(std::uint64_t us) {
    if (us == 0) return "-";
    char text[32];
    std::snprintf(text, sizeof text, "%.1f ms", static_cast<double>(us) / 1000);
    return text;
}

std::string how_it_is_led(const Json& election) {
    if (is_idle(election)) return "no process stands";
    if (const auto heir = text_of(election, "heir"); !heir.empty()) return "hands over to " + heir;
    const auto hold = number_of(election, "hold_left_ms");
    return or_dash(text_of(election, "reason")) + (hold > 0 ? ", held for " + span_of(hold) : "");
}

Cell next_leader(const std::string& leader, const std::string& election, const Outlook* outlook) {
    if (leader.empty() || outlook == nullptr) return "-";
    const std::string heir = outlook->heir_of(leader, election);
    return heir.empty() ? Cell{"no leader", Colour::doubtful} : Cell{heir};
}

std::string own_part(const Json& election) {
    const std::string role = text_of(election, "role");
    const std::string hindrance = text_of(election, "hindrance");
    return role + (hindrance.empty() ? "" : ": " + hindrance);
}

// A node, and the nodes that it hears. For this node that is in the status; for its peers it comes from their
// acknowledgements.
struct Listener {
    std::uint64_t id{};
    std::string name;
    std::set<std::string> hears;
    bool known{};  // False if this node does not hear it, and so cannot know what it hears.
};

Listener listener_of(const Json& peer, bool is_heard) {
    Listener listener{.id = number_of(peer, "id"), .name = text_of(peer, "name"), .hears = {}, .known = is_heard};
    for (const Json& heard : list_of(peer, "hears")) {
        if (heard.is_string()) listener.hears.insert(heard.get<std::string>());
    }
    return listener;
}

// Sorted by id, so that the table looks the same on every node.
std::vector<Listener> listeners_of(const Json& status) {
    Listener self{.id = number_of(status, "node_id"), .name = text_of(status, "node"), .hears = {}, .known = true};
    std::vector<Listener> all;
    for (const Json& peer : list_of(status, "peers")) {
        all.push_back(listener_of(peer, is_heard(status, peer)));
        if (all.back().known) self.hears.insert(all.back().name);
    }
    all.push_back(std::move(self));
    std::sort(all.begin(), all.end(), [](const Listener& a, const Listener& b) { return a.id < b.id; });
    return all;
}

Cell hearing(const Listener& listener, const std::string& speaker) {
    if (listener.name == speaker) return ".";
    if (!listener.known) return "?";
    return listener.hears.contains(speaker) ? Cell{"yes"} : Cell{"NO", Colour::bad};
}

}  // namespace

std::string election_table(const Json& status, const Outlook* outlook, const Screen& screen, bool all) {
    const Json& elections = list_of(status, "elections");
    const bool is_short = !all && elections.size() > most_elections;
    std::vector<Row> rows{heading({"ELECTION", "LEADER", "IF IT FAILS", "TOKEN", "REASON"})};
    std::size_t hidden = 0;
    for (const Json& election : elections) {
        const std::string name = text_of(election, "name");
        const std::string leader = text_of(election, "leader");
        const bool lacks_leader = leader.empty() && !is_idle(election);
        if (is_short && !lacks_leader) {
            ++hidden;
            continue;
        }
        rows.push_back({name, lacks_leader ? Cell{"none", Colour::bad} : Cell{or_dash(leader)},
                        next_leader(leader, name, outlook),
                        leader.empty() ? "-" : std::to_string(number_of(election, "token")), how_it_is_led(election)});
    }
    return (rows.size() > 1 ? table(rows, screen) : "") +
           (hidden == 0 ? "" : std::to_string(hidden) + " elections are as usual; --verbose shows all\n");
}

std::string own_table(const Json& status, const Screen& screen) {
    std::vector<Row> rows{heading({"ELECTION", "LEASE LEFT", "THIS NODE"})};
    for (const Json& election : list_of(status, "elections")) {
        const auto lease = number_of(election, "lease_left_ms");
        rows.push_back({text_of(election, "name"), lease == 0 ? "-" : span_of(lease), own_part(election)});
    }
    return table(rows, screen);
}

std::string link_table(const Json& status, const Screen& screen) {
    const auto listeners = listeners_of(status);
    std::vector<std::string> head{"HEARS"};
    for (const Listener& listener : listeners) head.push_back(std::to_string(listener.id));
    std::vector<Row> rows{heading(head)};
    for (const Listener& listener : listeners) {
        Row row{std::to_string(listener.id) + " " + listener.name};
        for (const Listener& speaker : listeners) row.push_back(hearing(listener, speaker.name));
        rows.push_back(std::move(row));
    }
    return table(rows, screen);
}

std::string peer_table(const Json& status, const Screen& screen) {
    std::vector<Row> rows{heading({"PEER", "HEARD", "ROUND TRIP", "CONNECTION"})};
    for (const Json& peer : list_of(status, "peers")) {
        const auto heard = peer.find("heard_ago_ms");
        const bool ever = heard != peer.end() && heard->is_number();
        rows.push_back({text_of(peer, "name"), ever ? span_of(number_of(peer, "heard_ago_ms")) + " ago" : "never",
                        from_microseconds(number_of(peer, "round_trip_us")), or_dash(text_of(peer, "security"))});
    }
    return table(rows, screen);
}

std::string counter_table(const Json& status, const Screen& screen, bool all) {
    std::vector<Row> rows;
    const auto counters = status.find("counters");
    if (counters != status.end() && counters->is_object()) {
        for (const auto& [name, value] : counters->items()) {
            const bool zero = value.is_number() && value == 0;
            if (all || !zero) rows.push_back({name, value.dump()});
        }
    }
    const auto refused = number_of(status, "refused_messages");
    if (all || refused > 0) rows.push_back({"refused_messages", std::to_string(refused)});
    return table(rows, screen);
}

std::string details(const Json& status, const Screen& screen, bool all_counters) {
    std::string text = text_of(status, "node") + ": heartbeat " + span_of(number_of(status, "heartbeat_ms")) +
                       ", lease " + span_of(number_of(status, "lease_ms")) + "\n";
    for (const std::string& part : {own_table(status, screen), link_table(status, screen), peer_table(status, screen),
                                    counter_table(status, screen, all_counters)}) {
        if (!part.empty()) text += "\n" + part;
    }
    return text;
}

}  // namespace bellwether::cli
