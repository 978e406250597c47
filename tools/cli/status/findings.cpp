#include "tools/cli/status/findings.hpp"

#include <algorithm>
#include <set>

#include "tools/cli/status/heartbeat_size.hpp"
#include "tools/cli/status/too_slow.hpp"
#include "tools/cli/text/words.hpp"

namespace bellwether::cli {

namespace {

std::vector<std::string> texts_of(const Json& map, std::string_view key) {
    std::vector<std::string> texts;
    for (const Json& text : list_of(map, key)) {
        if (text.is_string()) texts.push_back(text.get<std::string>());
    }
    return texts;
}

std::set<std::string> heard_by(const Json& peer) {
    const std::vector<std::string> names = texts_of(peer, "hears");
    return {names.begin(), names.end()};
}

// "" if no other node hears it either.
std::string other_listener(const Json& status, const std::string& name) {
    for (const Json& peer : list_of(status, "peers")) {
        if (is_heard(status, peer) && heard_by(peer).contains(name)) return text_of(peer, "name");
    }
    return "";
}

std::string silence_of(const Json& status, const Json& peer) {
    const std::string name = text_of(peer, "name");
    const auto heard = peer.find("heard_ago_ms");
    std::string text = name + " was never heard";
    if (heard != peer.end() && heard->is_number()) {
        const bool has_left = flag_of(peer, "leaving");
        text = name + (has_left ? " was shut down " : " has been silent for ") +
               span_of(number_of(peer, "heard_ago_ms")) + (has_left ? " ago" : "");
    }
    if (const std::string listener = other_listener(status, name); !listener.empty()) {
        text += ", though " + listener + " hears it";
    }
    const std::string hindrance = text_of(peer, "hindrance");
    return text + (hindrance.empty() ? "" : ": " + hindrance);
}

// The nodes that are up and that this one does not hear.
std::vector<std::string> unheard_by(const Json& status, const Json& peer) {
    const std::set<std::string> heard = heard_by(peer);
    std::vector<std::string> missing;
    if (flag_of(status, "voter") && !flag_of(peer, "link_up")) missing.push_back(text_of(status, "node"));
    for (const Json& other : list_of(status, "peers")) {
        const std::string name = text_of(other, "name");
        if (name == text_of(peer, "name") || !flag_of(other, "voter")) continue;
        if (is_heard(status, other) && !heard.contains(name)) missing.push_back(name);
    }
    return missing;
}

std::string new_state(const std::string& name, const Json& status) {
    const auto& peers = list_of(status, "peers");
    const auto is_new = [&](const Json& peer) { return !flag_of(peer, "voter") || flag_of(peer, "new_state"); };
    if (flag_of(status, "new_state") && std::all_of(peers.begin(), peers.end(), is_new)) {
        return name +
               " does not vote: all disks are new, and either the file says established = true, or a voter that "
               "runs refuses this node. If this is the first start of the mesh, take that line out and reload";
    }
    const std::size_t quorum = number_of(status, "quorum");
    const std::size_t needed = std::min<std::size_t>(quorum, number_of(status, "voters") - 1);
    std::size_t new_disks = flag_of(status, "new_state") ? 1 : 0;
    bool is_first_start = new_disks > 0;
    for (const Json& peer : peers) {
        if (!flag_of(peer, "voter") || !is_heard(status, peer)) continue;
        new_disks += is_new(peer) ? 1 : 0;
        is_first_start = is_first_start && is_new(peer);
    }
    return name + " does not vote: its disk is new, so it must first hear " + amount(needed, "voter") +
           " that kept theirs" +
           (is_first_start && new_disks < quorum
                ? ", or any " + std::to_string(quorum - 1) + " if this is the first start of the mesh"
                : "");
}

void look_at_namesakes(std::vector<Finding>& findings, const std::string& name, const Json& node) {
    const std::vector<std::string> addresses = texts_of(node, "namesakes");
    if (addresses.empty()) return;
    findings.push_back({Severity::degraded, "two daemons run as " + name + ", on " + joined(addresses) +
                                                ": stop the one that is not meant"});
}

void look_at_peer(std::vector<Finding>& findings, const Json& status, const Json& peer) {
    const std::string name = text_of(peer, "name");
    const std::string self = text_of(status, "node");
    const auto add = [&](bool condition, const std::string& text) {
        if (condition) findings.push_back({Severity::degraded, text});
    };
    if (!is_heard(status, peer)) return add(true, silence_of(status, peer));
    const std::string hindrance = text_of(peer, "hindrance");
    add(!hindrance.empty(), name + ": " + hindrance);
    look_at_namesakes(findings, name, peer);
    if (!flag_of(peer, "voter")) return;  // It is about to become one, and `change` says what that waits for.
    const bool is_starting = flag_of(peer, "quarantine") || number_of(status, "quarantine_left_ms") > 0;
    const bool same_voters = flag_of(peer, "same_membership");
    if (const auto unheard = unheard_by(status, peer); same_voters && !is_starting && !unheard.empty()) {
        add(true, name + " does not hear " + joined(unheard));
    }
    add(!same_voters, name + " has another list of voters than " + self);
    if (same_voters && !flag_of(peer, "same_config")) {
        const std::vector<std::string> differences = texts_of(peer, "differences");
        add(true, name + " has other settings than " + self + (differences.empty() ? "" : ": " + joined(differences)));
    }
    add(flag_of(peer, "draining"), name + " is drained");
    add(flag_of(peer, "unfit"), name + " does not pass its check");
    add(flag_of(peer, "new_state") && !flag_of(peer, "votes") && !is_starting, new_state(name, status));
}

// The voters change step by step while the mesh leads.
void look_at_voters(std::vector<Finding>& findings, const Json& status) {
    const std::string change = text_of(status, "change");
    if (change.empty()) return;
    findings.push_back({Severity::remark, "the voters change: " + change});
    std::vector<std::string> unknown;
    for (const std::string& voter : texts_of(status, "voter_list")) {
        if (voter.starts_with("node ")) unknown.push_back(voter);  // No name has a blank.
    }
    if (unknown.empty()) return;
    findings.push_back({Severity::degraded, "the configuration of " + text_of(status, "node") +
                                                " lacks voters of the mesh: write " + joined(unknown) +
                                                " into it with role = \"observer\", until the change is done"});
}

// A node that too few others hear may hear a leader, which has its majority without this one.
bool follows_all_leaders(const Json& status) {
    const Json& elections = list_of(status, "elections");
    const auto has_leader = [](const Json& election) { return !text_of(election, "leader").empty(); };
    return std::any_of(elections.begin(), elections.end(), has_leader) &&
           std::all_of(elections.begin(), elections.end(),
                       [&](const Json& election) { return has_leader(election) || is_idle(election); });
}

// What keeps this node from leading says most if no node leads.
std::string without_leader(const Json& status, const Json& election) {
    const std::string hindrance = flag_of(status, "voter") ? text_of(election, "hindrance") : "";
    return text_of(election, "name") + " has no leader" +
           (hindrance.empty() ? "" : "; " + text_of(status, "node") + " says: " + hindrance);
}

void look_at_heartbeat(std::vector<Finding>& findings, const Json& status) {
    const auto counters = status.find("counters");
    if (counters == status.end()) return;
    const std::string sentence = about_packets(number_of(*counters, "heartbeat_bytes"));
    if (!sentence.empty()) findings.push_back({Severity::remark, sentence});
}

// Elections that only one node may lead. If the majority is at risk, other findings say why.
void look_at_heirs(std::vector<Finding>& findings, const Outlook& outlook) {
    for (const HostDeath& death : outlook.deaths) {
        std::vector<std::string> elections;
        for (const Succession& change : death.changes) {
            if (death.has_quorum && change.next.empty()) elections.push_back(change.election);
        }
        if (elections.empty()) continue;
        findings.push_back({Severity::degraded, "only " + death.host + " may lead " + joined(elections)});
    }
}

}  // namespace

bool is_idle(const Json& election) {
    return text_of(election, "leader").empty() && text_of(election, "candidate") != "node" &&
           list_of(election, "candidates").empty() && number_of(election, "sessions") == 0;
}

std::size_t voters_up(const Json& status) {
    const Json& peers = list_of(status, "peers");
    const auto others = std::count_if(peers.begin(), peers.end(), [&](const Json& peer) {
        return flag_of(peer, "voter") && flag_of(peer, "votes") && is_heard(status, peer);
    });
    const bool is_one = flag_of(status, "voter") && flag_of(status, "votes");
    return static_cast<std::size_t>(others) + (is_one ? 1 : 0);
}

std::vector<Finding> findings_about_mesh(const Json& status, const Outlook* outlook) {
    std::vector<Finding> findings;
    look_at_namesakes(findings, text_of(status, "node"), status);  // It explains most of what follows.
    const std::size_t needed = number_of(status, "quorum");
    const std::size_t linked = flag_of(status, "voter") ? number_of(status, "linked") : voters_up(status);
    if (linked < needed) {
        findings.push_back({follows_all_leaders(status) ? Severity::degraded : Severity::failed,
                            text_of(status, "node") + " is linked to no majority: " + amount(linked, "voter") + " of " +
                                std::to_string(number_of(status, "voters")) + ", and " + std::to_string(needed) +
                                " are needed"});
    } else {
        for (const Json& election : list_of(status, "elections")) {
            if (text_of(election, "leader").empty() && !is_idle(election)) {
                findings.push_back({Severity::failed, without_leader(status, election)});
            }
        }
    }
    look_at_voters(findings, status);
    for (const Json& peer : list_of(status, "peers")) look_at_peer(findings, status, peer);
    if (outlook != nullptr) look_at_heirs(findings, *outlook);
    look_at_heartbeat(findings, status);
    return findings;
}

std::vector<Finding> findings_about_node(const Json& status) {
    std::vector<Finding> findings;
    const std::string name = text_of(status, "node");
    const auto add = [&](bool condition, Severity severity, const std::string& text) {
        if (condition) findings.push_back({severity, text});
    };
    look_at_namesakes(findings, name, status);
    add(flag_of(status, "draining"), Severity::degraded,
        name + " is drained" + (flag_of(status, "stays_drained") ? " until `bellwether undrain`" : ""));
    const std::vector<std::string> waiting = texts_of(status, "waiting_for_restart");
    add(!waiting.empty(), Severity::degraded,
        name + " must be restarted for new settings: " + joined(waiting) + "; `bellwether reload` says in which order");
    const std::string check = text_of(status, "check");
    add(flag_of(status, "unfit"), Severity::degraded,
        name + " does not pass its check" + (check.empty() ? "" : ": " + check));
    add(flag_of(status, "leaving"), Severity::remark, name + " is shutting down");
    for (const Json& election : list_of(status, "elections")) {
        const auto left = number_of(election, "stays_out_ms");
        add(left > 0 && text_of(election, "leader") != name, Severity::remark,
            name + " stepped down from " + text_of(election, "name") + ", and stays out for " + span_of(left) +
                " more");
    }
    const auto quarantine = flag_of(status, "voter") ? number_of(status, "quarantine_left_ms") : 0;
    add(quarantine > 0, Severity::remark, name + " has just started, and votes in " + span_of(quarantine));
    add(flag_of(status, "new_state") && quarantine == 0, Severity::degraded, new_state(name, status));
    const auto alarms = number_of(status, "clock_alarms");
    add(alarms > 0, Severity::degraded,
        "a clock is wrong: " + name + " has lost its lease " + amount(alarms, "time") +
            " while its own clock said that the lease was still valid");
    for (const std::string& sentence : too_slow(status)) add(true, Severity::degraded, sentence);
    return findings;
}

}  // namespace bellwether::cli
