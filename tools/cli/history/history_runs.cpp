#include "tools/cli/history/history_runs.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "protocol/base/wording.hpp"
#include "tools/cli/status/run_list.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

namespace {

// A host may run several slots in one term.
using RunsOfTerm = std::multimap<std::uint64_t, Json>;

std::map<std::string, RunsOfTerm> runs_of_jobs_in(const std::vector<Json>& changes, const Source& source) {
    std::set<std::string> names;
    for (const Json& change : changes) names.insert(text_of(change, "election"));
    std::map<std::string, RunsOfTerm> all;
    const auto answer = read_status(source, answer_timeout);
    const auto* reply = std::get_if<StatusReply>(&answer);
    if (reply == nullptr) return all;
    for (const protocol::JobStatus& job : reply->status.jobs) {
        if (!names.contains(job.election.str())) continue;
        const Json list = ask_runs(source, job.election, answer_timeout).value_or(Json::object());
        for (const Json& run : list_of(list, "runs")) {
            const protocol::Term term = protocol::term_of({number_of(run, "token")});
            if (term != protocol::Term{}) all[job.election.str()].emplace(term.value, run);
        }
    }
    return all;
}

std::string sentence_of_run(const std::string& job, const Json& run) {
    const std::chrono::seconds duration{number_of(run, "duration_s")};
    return text_of(run, "host") + (number_of(run, "round") == 0 ? " ran " : " repeated ") + job + " for the slot of " +
           text_of(run, "slot_text") + ": " + outcome_of_run(run).text +
           (duration.count() == 0 ? "" : ", after " + protocol::text(duration));
}

// Of a run that has not ended by itself: "; the daemon of a was killed". The next change tells that, after its opening.
std::string cause_of_end(const Json& change, const Json& run, const std::vector<Json>& changes) {
    const std::string result = text_of(run, "result");
    if (result != "interrupted" && result != "unknown" && result != "claimed") return "";
    const auto next = std::ranges::find_if(changes, [&](const Json& each) {
        return number_of(each, "previous_term") == number_of(change, "term") &&
               text_of(each, "election") == text_of(change, "election");
    });
    const std::string sentence = next == changes.end() ? "" : text_of(*next, "sentence");
    const std::size_t opening = sentence.find(": ");
    return opening == std::string::npos ? "" : "; " + sentence.substr(opening + 2);
}

Json as_run(Json change, const Json& run, const std::vector<Json>& changes) {
    const bool is_first_of_term = number_of(change, "token") == number_of(run, "token");
    if (!is_first_of_term && number_of(run, "started") != 0) change["unix_ms"] = 1000 * number_of(run, "started");
    for (const char* key : {"previous", "gap_us", "process_gap_us", "detection_us", "killed_after_us"})
        change.erase(key);
    change["token"] = number_of(run, "token");
    change["cause"] = "run " + outcome_of_run(run).text;
    change["sentence"] = sentence_of_run(text_of(change, "election"), run) + cause_of_end(change, run, changes);
    change["run"] = text_of(run, "result");
    return change;
}

}  // namespace

// Changes from before the oldest run that is kept stay as they are: the name may have been that of a service.
std::vector<Json> with_runs(const std::vector<Json>& changes, const Source& source) {
    const std::map<std::string, RunsOfTerm> jobs = runs_of_jobs_in(changes, source);
    if (jobs.empty()) return changes;
    std::set<std::pair<std::string, std::uint64_t>> told;
    std::vector<Json> all;
    for (const Json& change : changes) {
        const auto job = jobs.find(text_of(change, "election"));
        const std::uint64_t term = number_of(change, "term");
        if (job == jobs.end() || std::max(term, number_of(change, "previous_term")) < job->second.begin()->first) {
            all.push_back(change);
            continue;
        }
        if (!told.emplace(job->first, term).second) continue;
        const auto [first, last] = job->second.equal_range(term);
        for (auto run = first; run != last; ++run) all.push_back(as_run(change, run->second, changes));
    }
    std::ranges::stable_sort(all, {}, [](const Json& change) { return number_of(change, "unix_ms"); });
    return all;
}

bool is_run(const Json& change) { return change.contains("run"); }

}  // namespace bellwether::cli
