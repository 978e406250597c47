// The stop of a daemon: it lets running work end, hands over what it leads, and then leaves. Numbers in brackets are
// rules of docs/internals/rules.md.
#include <algorithm>
#include <string>

#include "protocol/base/wording.hpp"
#include "protocol/core/node.hpp"

namespace bellwether::protocol {

namespace {

bool finishes_job(const Election& election) { return election.runs_job() && !election.has_to_leave(); }

}  // namespace

void Node::begin_stop(const Command& command) {
    if (host_.leaving) {
        host_.leaving_at_once = true;
        return end_waits_of_stop();
    }
    host_.leaving = true;
    host_.leaves_for = command.is_broken ? Reason::health : Reason::shutdown;
    host_.stop.began_at = host_.now;
    if (command.hold > Duration{}) {
        // Both waits count from now, so they do not add up (11.18, 11.19).
        host_.stop.jobs_until = host_.now + std::min(command.hold, longest_wait_at_stop);
        host_.stop.steps_until = host_.now + longest_wait_at_stop;
    }
    host_.publish_within({});
    host_.decide({.rule = Rule::leaving});
}

// If the other voters stop too, the lease is about to end, and the work needs the rest of it for its grace (11.20).
void Node::watch_stop() {
    if (host_.awaits_steps() && !host_.quorum_linked()) end_waits_of_stop();
    const auto goes_on = [](const auto& entry) { return finishes_job(entry.second); };
    if (!host_.leaving || host_.stop.is_shown || std::ranges::any_of(elections_, goes_on)) return;
    host_.stop.is_shown = true;
    host_.publish_within({});
}

void Node::end_waits_of_stop() {
    host_.stop.jobs_until = host_.stop.steps_until = long_ago;
    wake_all();
}

// The jobs and locks for whose end the stop waits, in words for an operator; "" if there are none.
std::string Node::awaited_jobs() const {
    if (!host_.leaving) return "";
    std::vector<std::string> jobs;
    for (const auto& [name, election] : elections_) {
        if (finishes_job(election)) jobs.push_back(election.job_text());
    }
    return joined(jobs);
}

void Node::leave() {
    const auto is_settled = [](const auto& e) { return e.second.is_settled(); };
    if (host_.leaving && !left_ && std::all_of(elections_.begin(), elections_.end(), is_settled)) {
        left_ = true;
        published_at_ = long_ago;  // Its last heartbeat cannot wait: the others know of the clean stop by it.
        host_.actions.emplace_back(Left{});
    }
}

}  // namespace bellwether::protocol
