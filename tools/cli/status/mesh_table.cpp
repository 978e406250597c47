#include "tools/cli/status/mesh_table.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "tools/cli/exit_status.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

constexpr std::size_t most_rows = 20;

struct Line {
    std::uint64_t id{};
    Cell state{""};
    std::string priority = "-";
    std::string version;
    bool is_usual{};
};

using Lines = std::map<std::string, Line>;

// `node` is a node's own status or what another one says of it: both use the same names.
Line line_of(const Json& node, std::uint64_t id, const std::set<std::string>& leaders, const std::string& name) {
    const bool is_voter = flag_of(node, "voter");
    Line line{.id = id, .version = text_of(node, "version")};
    const auto own = node.find("own_priority");
    const bool says_priority = own != node.end() && own->is_number();
    const auto priority = number_of(node, says_priority ? "own_priority" : "priority");
    if (is_voter) line.priority = std::to_string(priority);
    if (leaders.contains(name)) {
        line.state = {"leads", Colour::good};
    } else if (flag_of(node, "leaving")) {
        line.state = {"leaves", Colour::doubtful};
    } else if (flag_of(node, "draining")) {
        line.state = {"drained", Colour::doubtful};
    } else if (flag_of(node, "unfit")) {
        line.state = {"fails check", Colour::doubtful};
    } else if (is_voter && !flag_of(node, "votes")) {
        line.state = {"starts", Colour::doubtful};
    } else {
        line.state = {!is_voter ? "observes" : priority == 0 ? "votes" : "follows"};
        line.is_usual = true;
    }
    return line;
}

std::set<std::string> leaders_in(const Json& status) {
    std::set<std::string> leaders;
    for (const Json& election : list_of(status, "elections")) leaders.insert(text_of(election, "leader"));
    return leaders;
}

void add_what_is_seen(Lines& lines, const Json& status) {
    const std::set<std::string> leaders = leaders_in(status);
    for (const Json& peer : list_of(status, "peers")) {
        const std::string name = text_of(peer, "name");
        Line line = line_of(peer, number_of(peer, "id"), leaders, name);
        if (!is_heard(status, peer)) {
            const bool was_heard = number_of(peer, "incarnation") != 0;
            line.state = {!was_heard ? "never heard" : flag_of(peer, "leaving") ? "left" : "silent", Colour::bad};
            line.is_usual = false;
        }
        lines[name] = std::move(line);
    }
}

// Observers that are to become voters.
void note_joining(Lines& lines, const Json& status) {
    for (const Json& wanted : list_of(status, "wanted_voters")) {
        const auto line = wanted.is_string() ? lines.find(wanted.get<std::string>()) : lines.end();
        if (line != lines.end() && line->second.state.text == "observes") {
            line->second.state = {"joins", Colour::doubtful};
            line->second.is_usual = false;
        }
    }
}

std::string why_not_asked(const client::NoReply& none) {
    if (none.was_asked()) return "no answer";
    return none.why == client::NoReply::Why::forbidden ? "no access" : "not here";
}

Lines lines_of(const std::vector<Account>& accounts) {
    Lines lines;
    if (const Json* best = best_status(accounts)) add_what_is_seen(lines, *best);
    for (const Account& account : accounts) {
        if (const Json* status = account.status()) {
            const std::string name = text_of(*status, "node");
            lines[name] = line_of(*status, number_of(*status, "node_id"), leaders_in(*status), name);
        } else if (!lines.contains(account.node)) {
            lines[account.node].id = UINT64_MAX;
            lines[account.node].state = {why_not_asked(std::get<client::NoReply>(account.answer)), Colour::doubtful};
        }
    }
    if (const Json* best = best_status(accounts)) note_joining(lines, *best);
    return lines;
}

}  // namespace

const Json* best_status(const std::vector<Account>& accounts) {
    const Json* best = nullptr;
    for (const Account& account : accounts) {
        const Json* status = account.status();
        const bool is_better = best == nullptr || (status != nullptr && !flag_of(*best, "quorum_linked") &&
                                                   flag_of(*status, "quorum_linked"));
        if (is_better) best = status;
    }
    return best;
}

std::string mesh_table(const std::vector<Account>& accounts, const Screen& screen, bool all) {
    const Lines lines = lines_of(accounts);
    std::vector<const Lines::value_type*> order;
    for (const auto& line : lines) order.push_back(&line);
    std::sort(order.begin(), order.end(), [](const auto* a, const auto* b) { return a->second.id < b->second.id; });
    const std::size_t before = order.size();
    if (!all && before > most_rows) std::erase_if(order, [](const auto* line) { return line->second.is_usual; });

    std::vector<Row> rows{heading({"NODE", "STATE", "PRIORITY", "VERSION"})};
    for (const auto* line : order) {
        const auto& [name, of_node] = *line;
        rows.push_back({name, of_node.state, of_node.priority, of_node.version});
    }
    const std::size_t hidden = before - order.size();
    return table(rows, screen) +
           (hidden == 0 ? "" : "and " + std::to_string(hidden) + " more as usual; --verbose shows all\n");
}

int mesh_status(const std::vector<Account>& accounts, const protocol::ElectionName& election) {
    bool answered = false;
    std::set<std::string> leaders;
    for (const Account& account : accounts) {
        const Json* status = account.status();
        if (status == nullptr) continue;
        answered = true;
        const Json* known = election_of(*status, election);
        if (known != nullptr && !text_of(*known, "leader").empty()) leaders.insert(text_of(*known, "leader"));
    }
    if (!answered) return exit_no_daemon;
    return leaders.size() == 1 ? exit_done : exit_unknown;
}

}  // namespace bellwether::cli
