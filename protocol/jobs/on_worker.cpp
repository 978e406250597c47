// What differs for the calls of a worker, which has no disk and hears only voters.
// docs/internals/rules.md, "Scheduled jobs on workers".
#include <algorithm>
#include <utility>

#include "protocol/jobs/jobs.hpp"
#include "protocol/peers/quorum.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr Duration least_between_requests = 25ms;  // A voter limits the messages of a worker.
constexpr Duration longest_delivery = 4s;  // Soon after that, the daemon takes its shutdown for stuck.

}  // namespace

// A worker gets the records only of the jobs that it has called last. When a job drops out of those, its records go
// too, because the voters no longer keep them up to date (23.1).
void Jobs::follow(const ElectionName& election) {
    if (const auto dropped = exchange_.follow(election, now_.steady)) ledger_.drop(*dropped);
}

// 23.3. A run may begin and end between two answers, so only the last relayed claim tells of it.
void Jobs::hear_of_runs(const Heartbeat& of_voter) {
    for (auto& [id, call] : calls_) {
        const ElectionView* view = find_view(of_voter, call.election);
        if (view == nullptr) continue;
        const std::pair relayed{view->remarks.workers.token, view->remarks.workers.has_let_go};
        if (relayed <= call.last_relayed) continue;
        call.last_relayed = relayed;
        if (call.lease) continue;
        call.news_at = now_.steady;
        wake();
    }
}

// A worker's heartbeat has no list of voters. Until it shows the mark of a new list, no answer counts for a claim.
bool Jobs::take_on_worker(const Action& action) {
    const auto* send = std::get_if<Send>(&action);
    if (const auto* own = send == nullptr ? nullptr : std::get_if<WorkerHeartbeat>(&send->message)) {
        own_.list = own->heartbeat.membership;
        own_.mesh = own->heartbeat.mesh;
        own_.is_unfit = own->heartbeat.unfit;
        own_.is_drained = own->heartbeat.draining;
    } else if (const auto* changed = std::get_if<VotersChanged>(&action)) {
        own_.voters = changed->voters;
        own_.list = {};
    } else if (const auto* left = std::get_if<Left>(&action); left != nullptr && !left->begins_anew) {
        if (has_delivered()) return false;
        leaves_by_ = now_.steady + std::min(setup_.params.lease, longest_delivery);
        wake();
        return true;
    }
    return false;
}

// 23.3. Otherwise each caller would be elected in turn, and leave a claim that it has to withdraw.
bool Jobs::is_informed(const Call& call) const {
    return !setup_.is_worker() || poll(call, 0, call.news_at).has_majority();
}

// 23.3. A waiting worker's news of a leader may be D/2 old. The elections hear an answer only after these rules.
bool Jobs::has_heard_voters_since(Time since) const {
    return !setup_.is_worker() || std::ranges::all_of(own_.voters, [&](NodeId id) {
        const Exchange::Partner* voter = exchange_.find(id, now_.steady);
        if (voter == nullptr) return true;
        const Time heard_at = voter->heard_until - voter->lease;
        return since < heard_at && heard_at < now_.steady;
    });
}

// 23.9. A worker cannot know which others will call, so it gives those of a higher priority the time to do so.
Time Jobs::turn_of(const Call& call) const {
    if (!setup_.is_worker()) return long_ago;
    const int below = max_priority - std::min(priority_of(call).value, max_priority);
    return call.called_at + call.patience * below / max_priority;
}

// The answers of a majority must count at the same moment, so a worker does not wait for one before it asks again.
Time Jobs::press_claim() {
    const Duration interval = std::max(setup_.params.heartbeat, least_between_requests);
    if (now_.steady >= pressed_at_ + interval) {
        pressed_at_ = now_.steady;
        exchange_.hurry();
    }
    return pressed_at_ + interval;
}

bool Jobs::has_delivered() const {
    const auto has_all = [&](NodeId voter) { return exchange_.has_spread_to(voter); };
    return static_cast<std::size_t>(std::ranges::count_if(own_.voters, has_all)) >= majority_of(own_.voters.size());
}

// A worker keeps its records only in memory. So before it stops, it waits a limited time for a majority of the voters
// to store them (23.5).
Time Jobs::leave_when_delivered() {
    if (leaves_by_ == never || (!has_delivered() && now_.steady < leaves_by_)) return leaves_by_;
    if (!has_delivered()) emit(Remark{"no majority of the voters has stored what became of the last calls", true});
    emit(Left{});
    return leaves_by_ = never;
}

}  // namespace bellwether::protocol::jobs
