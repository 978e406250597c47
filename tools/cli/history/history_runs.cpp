#include "tools/cli/history/history_runs.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "protocol/base/wording.hpp"
#include "protocol/history/sentence.hpp"
#include "tools/cli/status/run_list.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::cli {

namespace {

// A host may run several slots in one term.
using RunsOfTerm = std::multimap<std::uint64_t, Json>;
using RunsOfJobs = std::map<std::string, RunsOfTerm>;

RunsOfTerm all_runs_of(const protocol::ElectionName& job, const Source& source) {
    RunsOfTerm runs;
    const Json list = ask_runs(source, job, answer_timeout);
    for (const Json& run : list_of(list, "runs")) {
        const protocol::Term term = protocol::term_of({number_of(run, "token")});
        if (term != protocol::Term{}) runs.emplace(term.value, run);
    }
    return runs;
}

// The status has all that a row of the table shows of a last run, unless the run has a cause.
RunsOfTerm last_run_of(const protocol::JobStatus& job, std::uint64_t last_term) {
    const bool has_no_cause =
        job.result == "succeeded" || (job.result == "failed" && !job.is_out_of_memory && !job.was_stuck);
    if (!has_no_cause || protocol::term_of(job.token).value != last_term) return {};
    RunsOfTerm runs;
    runs.emplace(last_term, Json{{"token", job.token.value}, {"result", job.result}, {"exit_status", job.exit_status}});
    return runs;
}

std::string sentence_of_run(const std::string& job, const Json& run) {
    const std::chrono::seconds duration{number_of(run, "duration_s")};
    return text_of(run, "host") + (number_of(run, "round") == 0 ? " ran " : " repeated ") + job + " for the slot of " +
           text_of(run, "slot_text") + ": " + outcome_of_run(run).text +
           (duration.count() == 0 ? "" : ", after " + protocol::text(duration));
}

// Of a run that has not ended by itself: "; the daemon of a was killed". The next change tells that.
std::string cause_of_end(const Json& change, const Json& run, const std::vector<Json>& changes) {
    const std::string result = text_of(run, "result");
    if (result != "interrupted" && result != "unknown" && result != "claimed") return "";
    const auto next = std::ranges::find_if(changes, [&](const Json& each) {
        return number_of(each, "previous_term") == number_of(change, "term") &&
               text_of(each, "election") == text_of(change, "election");
    });
    const std::string cause = next == changes.end() ? "" : protocol::cause_in_sentence(text_of(*next, "sentence"));
    return cause.empty() ? "" : "; " + cause;
}

Json as_run(Json change, const Json& run, const std::vector<Json>& changes) {
    const bool is_first_of_term = number_of(change, "token") == number_of(run, "token");
    if (!is_first_of_term && number_of(run, "started") != 0) change["unix_ms"] = 1000 * number_of(run, "started");
    for (const char* key : {"previous", "gap_us", "process_gap_us", "detection_us", "killed_after_us", "process_died"})
        change.erase(key);
    change["token"] = number_of(run, "token");
    change["cause"] = "run " + outcome_of_run(run).text;
    change["sentence"] = sentence_of_run(text_of(change, "election"), run) + cause_of_end(change, run, changes);
    change["run"] = text_of(run, "result");
    return change;
}

// Changes from before the oldest run that is kept stay as they are: the name may have been that of a service.
std::vector<Json> with_known_runs(const std::vector<Json>& changes, const RunsOfJobs& jobs) {
    if (jobs.empty()) return changes;
    std::set<std::pair<std::string, std::uint64_t>> told;
    std::vector<Json> all;
    for (const Json& change : changes) {
        const auto job = jobs.find(text_of(change, "election"));
        const std::uint64_t term = number_of(change, "term");
        if (job == jobs.end() || job->second.empty() ||
            std::max(term, number_of(change, "previous_term")) < job->second.begin()->first) {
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

}  // namespace

std::vector<Json> with_runs(const std::vector<Json>& changes, const Source& source, const ShownLines& shown) {
    const auto reply = read_status(source, answer_timeout);
    if (!reply) return changes;
    std::map<std::string, std::uint64_t> last_terms;
    for (const Json& change : changes) {
        std::uint64_t& last = last_terms[text_of(change, "election")];
        last = std::max(last, number_of(change, "term"));
    }
    RunsOfJobs jobs;
    std::map<std::string, protocol::ElectionName> unasked;
    for (const protocol::JobStatus& job : reply->status.jobs) {
        const std::string name = job.election.str();
        if (!last_terms.contains(name)) continue;
        // A later run of a term has no change of its own, so only the list of runs has its place in time.
        const bool is_later_run = job.token > protocol::token_of(protocol::term_of(job.token), 1);
        const bool can_wait = shown && !is_later_run;
        jobs[name] = can_wait ? last_run_of(job, last_terms.at(name)) : all_runs_of(job.election, source);
        if (can_wait) unasked.emplace(name, job.election);
    }
    // The runs of a job replace its changes, which may bring older lines into view.
    for (;;) {
        std::vector<Json> all = with_known_runs(changes, jobs);
        const std::size_t before = unasked.size();
        const std::vector<Json> lines = unasked.empty() ? std::vector<Json>{} : shown(all);
        for (const Json& line : lines) {
            if (is_run(line) && &line != &lines.back()) continue;
            if (const auto job = unasked.extract(text_of(line, "election")))
                jobs[job.key()] = all_runs_of(job.mapped(), source);
        }
        if (unasked.size() == before) return all;
    }
}

bool is_run(const Json& change) { return change.contains("run"); }

}  // namespace bellwether::cli
