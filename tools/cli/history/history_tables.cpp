#include "tools/cli/history/history_tables.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "node/config/config_error.hpp"
#include "node/os/clock.hpp"
#include "protocol/base/slot.hpp"
#include "protocol/base/wording.hpp"
#include "tools/cli/history/history_events.hpp"
#include "tools/cli/history/history_runs.hpp"
#include "tools/cli/text/table.hpp"

namespace bellwether::cli {

namespace {

std::string in_words(std::string word) {
    std::ranges::replace(word, '_', ' ');
    return word;
}

// "" if it was not measured, or took no time.
std::string span(const Json& map, std::string_view key) {
    const auto found = map.find(key);
    if (found == map.end() || !found->is_number_unsigned() || *found == 0) return "";
    return protocol::text(protocol::Duration{std::chrono::microseconds{found->get<std::uint64_t>()}});
}

std::string gap_of(const Json& change) {
    const std::string gap = span(change, "gap_us");
    return (!gap.empty() && has_bound_as_gap(change) ? "up to " : "") + gap;
}

// A line for each time that was measured, with the moment from which it counts.
std::string how_long(const Json& change, const Screen& screen) {
    const std::string leader = text_of(change, "leader");
    // An event of several shards has no term, and the times of the shard that took longest.
    const std::string winner = number_of(change, "term") == 0 ? "the slowest new owner" : leader;
    const std::string last_sign = "the last sign of " + text_of(change, "previous") + " as the leader";
    std::string text;
    const auto add = [&](const std::string& before, const std::string& time, const std::string& after) {
        if (!time.empty()) text += screen.show(wrapped(before + time + after, screen.width, 0)) + "\n";
    };
    add("", gap_of(change),
        " without a leader" + std::string{leader.empty() ? " so far" : ""} + ", counted from " + last_sign);
    add(winner + " asked for votes ", span(change, "detection_us"), " after that sign");
    add(winner + " won ", span(change, "vote_us"), " after asking for votes");
    add("the other nodes knew the winner ", span(change, "announce_us"), " after the win");
    add("the old process had not been heard for ", span(change, "process_gap_us"),
        leader.empty() ? "" : " when the new one led");
    return text;
}

std::string answer_of(const std::string& verdict) {
    static const std::map<std::string, std::string> refusals{
        {"bound", "still backed another node"},
        {"stale_term", "knew a later term"},
        {"voted", "had voted for another node in this term"},
        {"not_standing", "did not hear the candidate campaign"},
        {"quarantine", "had just started, and could not vote yet"},
        {"new_state", "was new or had lost its state, and could not vote yet"},
        {"membership", "had another list of voters"},
        {"limit", "had reached its limit of elections"}};
    const auto refusal = refusals.find(verdict);
    return refusal == refusals.end() ? in_words(verdict) : "refused: the voter " + refusal->second;
}

std::string votes(const Json& change, const Screen& screen) {
    const Json& votes = list_of(change, "votes");
    if (votes.empty()) return "";
    std::vector<Row> rows{heading({"VOTER", "CANDIDATE", "TERM", "TIME TO ANSWER", "ANSWER"})};
    rows.front()[1].is_whole = rows.front()[3].is_whole = true;
    for (const Json& vote : votes) {
        const std::string verdict = text_of(vote, "verdict");
        rows.push_back({text_of(vote, "voter"),
                        text_of(vote, "candidate"),
                        std::to_string(number_of(vote, "term")),
                        or_dash(span(vote, "after_us")),
                        {answer_of(verdict), verdict == "granted" ? Colour::good : Colour::doubtful}});
    }
    return "\n" + table(rows, screen);
}

// As in the log, only what no node and no person wanted stands out.
Colour colour_of(const Json& change) {
    if (is_run(change)) {
        const std::string result = text_of(change, "run");
        return result == "succeeded" || result == "running" || result == "starting" ? Colour::none : Colour::doubtful;
    }
    static const std::set<std::string> wanted{"first",     "stepdown", "transfer",      "drain",      "shutdown",
                                              "preempted", "removed",  "session_ended", "work_paused"};
    const bool has_ended_badly = was_work_killed(change) || change.contains("process_died");
    return wanted.contains(text_of(change, "cause")) && !has_ended_badly ? Colour::none : Colour::doubtful;
}

std::string cause_of(const Json& change) {
    const std::string repetition = text_of(change, "repetition");
    return in_words(text_of(change, "cause")) + (change.contains("process_died") ? ", process died" : "") +
           (was_work_killed(change) ? ", work " + in_words(text_of(change, "overrun")) : "") +
           (repetition.empty() ? "" : ", " + repetition);
}

std::string sentence_of(const Json& change, const Screen& screen) {
    return screen.show(wrapped(text_of(change, "sentence"), screen.width, 0), colour_of(change)) + "\n";
}

// The sentence of a run, of shards or of a repeated failure names its work already.
Json with_election_in_sentence(Json change) {
    const std::string label = text_of(change, "election") + ": ";
    const std::string sentence = text_of(change, "sentence");
    if (!is_run(change) && !sentence.starts_with(label)) change["sentence"] = label + sentence;
    return change;
}

}  // namespace

bool was_work_killed(const Json& change) { return change.contains("overrun"); }

std::string local_time(std::uint64_t unix_ms) {
    const std::chrono::sys_seconds time{std::chrono::seconds{unix_ms / 1000}};
    return protocol::jobs::with_short_zone(protocol::jobs::time_text(time, node::utc_offset_at(time)));
}

std::string history_table(const std::vector<Json>& changes, const Screen& screen) {
    const bool are_several = std::ranges::any_of(changes, [&](const Json& change) {
        return text_of(change, "election") != text_of(changes.front(), "election") || number_of(change, "shards") != 0;
    });
    std::vector<Row> rows{heading({"TIME", "TERM", "LEADER", "BEFORE", "GAP", "CAUSE"})};
    rows.front().front().is_whole = true;
    const bool has_processes =
        std::ranges::any_of(changes, [](const Json& change) { return !span(change, "process_gap_us").empty(); });
    if (has_processes) rows.front().insert(rows.front().end() - 1, heading({"UNHEARD"}).front());
    if (are_several) rows.front().insert(rows.front().begin() + 1, heading({"ELECTION"}).front());
    for (const Json& change : changes) {
        const auto term = number_of(change, "term");
        Row& row = rows.emplace_back(Row{local_time(number_of(change, "unix_ms")),
                                         term == 0 ? "-" : std::to_string(term),
                                         or_dash(text_of(change, "leader")),
                                         or_dash(text_of(change, "previous")),
                                         or_dash(gap_of(change)),
                                         {cause_of(change), colour_of(change)}});
        if (has_processes) row.insert(row.end() - 1, or_dash(span(change, "process_gap_us")));
        if (are_several) row.insert(row.begin() + 1, text_of(change, "election"));
    }
    return sentence_of(with_election_in_sentence(changes.back()), screen) + "\n" + table(rows, screen);
}

std::string explanation(const Json& change, const Screen& screen) {
    const std::string work = text_of(change, "election");
    const bool is_of_several = work.contains(' ');  // As in "4 shards of orders".
    std::string facts =
        local_time(number_of(change, "unix_ms")) + (is_of_several ? ", " + work : ", election \"" + work + '"');
    if (number_of(change, "term") != 0) {
        facts += ", term " + std::to_string(number_of(change, "term")) + ", token " +
                 std::to_string(number_of(change, "token"));
    }
    return sentence_of(change, screen) + "\n" + screen.show(node::printable(facts)) + "\n" + how_long(change, screen) +
           votes(change, screen);
}

}  // namespace bellwether::cli
