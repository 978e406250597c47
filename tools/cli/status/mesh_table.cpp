#include "tools/cli/status/mesh_table.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "protocol/base/shards.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/host_state.hpp"
#include "protocol/status/workers.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

using protocol::ElectionStatus;
using protocol::PeerStatus;
using protocol::Status;

namespace {

constexpr std::size_t most_rows = 20;

struct Line {
    std::uint64_t id{};
    Cell state{""};
    std::string priority = "-";
    std::string version;
    std::string leads{};
    bool is_usual{};
};

using Lines = std::map<std::string, Line>;

Line line_of(const PeerStatus& node, const Status& status, const std::vector<std::string>& wanted_voters) {
    const protocol::Remark state = state_of(node, status, wanted_voters);
    Line line{.id = node.id.value, .state = state, .version = node.version, .leads = work_led_by(node.id, status)};
    if (node.voter) line.priority = std::to_string(node.own_priority.value_or(node.priority).value);
    line.is_usual = state.tone == protocol::Tone::plain && line.leads.empty();
    return line;
}

std::string why_not_asked(const client::NoReply& none) {
    if (none.was_asked()) return "no answer";
    return none.why == client::NoReply::Why::forbidden ? "no access" : "not here";
}

Lines lines_of(const std::vector<Account>& accounts) {
    Lines lines;
    const Status* best = best_status(accounts);
    std::vector<std::string> wanted_voters;
    if (best != nullptr) {
        wanted_voters = best->names_of(best->wanted_voters);
        for (const PeerStatus& peer : best->peers) lines[peer.name] = line_of(peer, *best, wanted_voters);
    }
    for (const Account& account : accounts) {
        if (const Status* status = account.status()) {
            lines[status->name] = line_of(as_peer(*status), *status, wanted_voters);
        } else if (!lines.contains(account.node)) {
            lines[account.node].id = UINT64_MAX;
            lines[account.node].state = {why_not_asked(account.answer.error()), Colour::doubtful};
        }
    }
    return lines;
}

bool name_one_leader(const std::vector<const Status*>& statuses, const protocol::ElectionName& election) {
    std::set<std::string> leaders;
    for (const Status* status : statuses) {
        const ElectionStatus* known = status->find(election);
        if (known == nullptr || known->leader == protocol::nobody) continue;
        // Hosts may give the name of one worker different suffixes.
        const bool is_by_worker = is_worker(*status, known->leader);
        leaders.insert(is_by_worker ? "term " + protocol::text(term_of(known->token)) : status->name_of(known->leader));
    }
    return leaders.size() == 1;
}

}  // namespace

std::vector<const Status*> statuses_of(const std::vector<Account>& accounts) {
    std::vector<const Status*> statuses;
    for (const Account& account : accounts) {
        if (const Status* status = account.status()) statuses.push_back(status);
    }
    return statuses;
}

const Status* best_status(const std::vector<Account>& accounts) {
    const Status* best = nullptr;
    const auto insight = [](const Status& status) {
        return std::tuple{!status.is_worker, !status.is_waking(), status.quorum_linked};
    };
    for (const Status* status : statuses_of(accounts)) {
        if (best == nullptr || insight(*best) < insight(*status)) best = status;
    }
    return best;
}

std::string mesh_table(const std::vector<Account>& accounts, const Screen& screen, bool all) {
    const Lines lines = lines_of(accounts);
    std::vector<const Lines::value_type*> order;
    for (const auto& line : lines) order.push_back(&line);
    std::ranges::sort(order, [](const auto* a, const auto* b) { return a->second.id < b->second.id; });
    const std::size_t before = order.size();
    if (!all && before > most_rows) std::erase_if(order, [](const auto* line) { return line->second.is_usual; });

    std::vector<Row> rows{heading({"NODE", "STATE", "PRIORITY", "VERSION", "LEADS"})};
    rows.front()[2].is_whole = rows.front()[3].is_whole = true;
    for (const auto* line : order) {
        const auto& [name, of_node] = *line;
        rows.push_back({name, of_node.state, of_node.priority, of_node.version, {of_node.leads, Colour::good}});
    }
    const std::size_t hidden = before - order.size();
    return table(rows, screen) +
           (hidden == 0 ? "" : "and " + std::to_string(hidden) + " more as usual; --verbose shows all\n");
}

int mesh_status(const std::vector<Account>& accounts, const protocol::ElectionName& election) {
    const std::vector<const Status*> statuses = statuses_of(accounts);
    if (statuses.empty()) return exit_no_daemon;
    // Voters tell even a worker that they turn away of their leaders.
    const auto is_shut_out = [](const Status* status) { return status->is_worker && !status->quorum_linked; };
    if (std::ranges::all_of(statuses, is_shut_out)) return exit_unknown;
    const protocol::ShardSet* set = best_status(accounts)->set_named(election);
    if (set == nullptr) return name_one_leader(statuses, election) ? exit_done : exit_unknown;
    if (!set->taken.empty()) return exit_unknown;
    for (std::uint16_t shard = 0; shard < set->shards; ++shard) {
        if (!name_one_leader(statuses, shard_name(election, shard))) return exit_unknown;
    }
    return exit_done;
}

}  // namespace bellwether::cli
