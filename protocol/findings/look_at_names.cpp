// A name is all that the hosts agree on. Two things under one name stop one of them, and one thing under two names runs
// twice.

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/advice.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/findings/looks.hpp"
#include "protocol/status/workers.hpp"

namespace bellwether::protocol {

namespace {

// An election of processes, a scheduled job, or a whole set of shards.
struct NamedWork {
    std::vector<ElectionName> elections{};
    std::set<std::string> hosts{};
    std::uint16_t shards{};
    bool is_declared{};
    bool is_required{};
    bool was_stopped{};  // Cleanly.
};
using NamedWorks = std::map<std::string, NamedWork>;

NamedWorks works_of(const Status& status) {
    NamedWorks works;
    for (const ElectionStatus& election : status.elections) {
        if (election.candidate != Candidacy::session) continue;
        NamedWork& work = works[election.set.empty() ? election.name.str() : election.set];
        work.elections.push_back(election.name);
        for (const NodeId host : election.candidates) work.hosts.insert(status.name_of(host));
        if (election.leader != nobody) work.hosts.insert(status.name_of(election.leader));
        work.shards = std::max(work.shards, election.shards);
        work.is_declared |= election.is_declared;
        work.is_required |= election.required;
        work.was_stopped |= election.service == Service::stopped;
    }
    for (const ShardSet& set : status.shard_sets) {
        const auto work = works.find(set.name.str());
        for (const NodeId host : set.hosts) {
            if (work != works.end() && is_worker(status, host)) work->second.hosts.insert(status.name_of(host));
        }
    }
    for (const ServiceWorkers& service : status.workers.services) {
        const auto work = works.find(service.name.str());
        if (work != works.end()) work->second.hosts.insert_range(service.workers);
    }
    for (const JobStatus& job : status.jobs) {
        NamedWork& work = works[job.election.str()];
        if (work.elections.empty()) work.elections.push_back(job.election);
        work.hosts.insert_range(job.callers);
        if (job.callers.empty()) work.hosts.clear();  // Not all of them are known yet.
        work.is_required |= job.is_overdue();
    }
    return works;
}

// One character of a word is missing, wrong or swapped with the next. Names that differ on purpose do so in a number,
// or in a short tag: "db1", "web-a", "hosta".
bool differ_by_a_slip(std::string_view longer, std::string_view shorter) {
    constexpr std::size_t shortest_word = 4;
    if (longer.size() < shorter.size()) std::swap(longer, shorter);
    if (longer.size() > shorter.size() + 1) return false;
    const auto at = static_cast<std::size_t>(std::ranges::mismatch(longer, shorter).in1 - longer.begin());
    const bool is_missing = longer.size() > shorter.size();
    const auto rest_is_equal = [&](std::size_t skipped) {
        return longer.substr(at + skipped) == shorter.substr(is_missing ? at : at + skipped);
    };
    const bool is_swapped = !is_missing && at + 1 < longer.size() && longer[at] == shorter[at + 1] &&
                            longer[at + 1] == shorter[at] && rest_is_equal(2);
    const auto is_digit = [](char c) { return std::isdigit(static_cast<unsigned char>(c)) != 0; };
    if (!(is_swapped || rest_is_equal(1)) || is_digit(longer[at]) || (!is_missing && is_digit(shorter[at])))
        return false;
    const std::size_t begin = at == 0 ? 0 : longer.find_last_of("-_.", at - 1) + 1;
    const std::size_t end = std::min(longer.find_first_of("-_.", at + 1), longer.size());
    return end - begin >= shortest_word && (is_missing || at + 1 < end);
}

// The right name is the declared one, or else that of more hosts. No host uses both. The same count of shards is a hint
// only while both sets run.
bool is_meant_as(const NamedWorks::value_type& wrong, const NamedWorks::value_type& right) {
    const auto& [name, work] = wrong;
    const auto& [other_name, other] = right;
    const bool has_its_size = work.shards != 0 && work.shards == other.shards && other.is_declared &&
                              !work.hosts.empty() && !other.hosts.empty();
    const bool is_alike = name != other_name && (has_its_size || differ_by_a_slip(name, other_name));
    if (!is_alike || (other.hosts.empty() && !other.is_required)) return false;
    return (other.is_declared || std::pair{other.hosts.size(), other_name} > std::pair{work.hosts.size(), name}) &&
           std::ranges::none_of(work.hosts,
                                [&all = other.hosts](const std::string& host) { return all.contains(host); });
}

std::string hosts_that_run(const NamedWorks::value_type& named) {
    const std::set<std::string>& hosts = named.second.hosts;
    if (hosts.empty()) return "no host runs " + named.first;
    return joined({std::from_range, hosts}) + (hosts.size() == 1 ? " runs " : " run ") + named.first;
}

Finding misspelt_name(const NamedWorks::value_type& wrong, const NamedWorks::value_type& right) {
    const std::set<std::string>& hosts = wrong.second.hosts;
    std::vector<ElectionName> both = wrong.second.elections;
    both.append_range(right.second.elections);
    return Finding{"name_misspelt",
                   "the name " + wrong.first + " may be misspelt: " + hosts_that_run(wrong) + ", while " +
                       hosts_that_run(right) + (right.second.hosts.empty() ? "" : ", so the same work may run twice"),
                   "if it is the same work, change the name to " + right.first + " on " +
                       joined({std::from_range, hosts}) + "; if not, give " + wrong.first + " a table in the file"}
        .of(std::move(both));
}

// The usual remedies would start the work once more.
void correct_for(const Finding& slip, Findings& found) {
    const auto follows = [&](const Finding& each) {
        return !each.elections.empty() && std::ranges::contains(slip.elections, each.elections.front());
    };
    std::erase_if(found, [&](const Finding& each) { return each.code == "job_on_one_host" && follows(each); });
    for (Finding& each : found) {
        if ((each.code == "no_process" || each.code == "job_overdue") && follows(each)) each.remedy = slip.remedy;
    }
}

Finding taken_name(const Status& status, const ElectionStatus& election) {
    const std::string name = election.name.str();
    const std::string lack = "shard " + std::to_string(election.shard) + " of " + election.set + " has no worker: ";
    if (election.candidate == Candidacy::node) {
        return {"shard_name_taken", lack + "the table [elections." + name + "] makes it an election of nodes",
                "write candidate = \"session\" into that table on all hosts; " + drain_and_restart_in_turn() +
                    ", and restart the service last"};
    }
    const std::string host = status.name_of(election.leader);
    return {"shard_name_taken", lack + "a process on " + host + " that is no shard leads " + name,
            "that service would run twice under two names, and a new name may begin with lower tokens. So stop it on "
            "all hosts first, and then give that process another election"};
}

}  // namespace

void look_at_shard_names(Findings& found, const Status& status) {
    for (const ShardSet& set : status.shard_sets) {
        for (const ElectionName& name : set.taken) {
            if (const ElectionStatus* election = status.find(name))
                found.push_back(taken_name(status, *election).of({name}));
        }
    }
}

void look_at_shard_counts(Findings& found, const Status& status) {
    const auto as = [](std::uint16_t shards) {
        return shards == 0 ? "without shards" : "as " + amount(shards, "shard");
    };
    for (const ShardSet& set : status.shard_sets) {
        std::map<std::uint16_t, std::set<std::string>> hosts;
        for (const ShardSet::Waiting& each : set.waiting) hosts[each.shards].insert(status.name_of(each.node));
        const ElectionStatus* whole = status.find(set.name);
        const bool is_whole = whole != nullptr && whole->leader != nobody;
        for (const auto& [shards, names] : hosts) {
            const bool is_known = is_whole || shards != set.shards;
            add_to(found,
                   {"shard_counts_differ",
                    set.name.str() + " is led " + (is_known ? as(is_whole ? 0 : set.shards) : "with another count") +
                        ", so it does not start " + as(shards) + " on " + joined({std::from_range, names}),
                    "give all hosts the same count; the new one begins a lease after the old one has stopped"});
        }
    }
}

void look_at_spelling(Findings& found, const Status& status) {
    const NamedWorks works = works_of(status);
    for (const auto& wrong : works) {
        if (wrong.second.is_declared || (wrong.second.hosts.empty() && !wrong.second.was_stopped)) continue;
        const auto right = std::ranges::find_if(works, [&](const auto& each) { return is_meant_as(wrong, each); });
        if (right == works.end()) continue;
        if (wrong.second.hosts.empty()) {  // The slip was corrected, and that name must not be started again.
            std::erase_if(found, [&](const Finding& each) {
                return each.code == "service_stopped" && each.election == wrong.first;
            });
            continue;
        }
        Finding slip = misspelt_name(wrong, *right);
        correct_for(slip, found);
        found.push_back(std::move(slip));
    }
}

}  // namespace bellwether::protocol
