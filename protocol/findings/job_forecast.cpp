#include "protocol/findings/job_forecast.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocol/base/slot.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

namespace {

struct VoterClock {
    std::string voter;
    std::uint64_t unix_s{};

    [[nodiscard]] bool agrees_with(const VoterClock& other) const {
        const std::uint64_t apart = std::max(unix_s, other.unix_s) - std::min(unix_s, other.unix_s);
        return std::cmp_less_equal(apart, jobs::clock_tolerance.count());
    }
};

std::size_t count_agreeing(const std::vector<VoterClock>& clocks, const VoterClock& witness) {
    const auto agrees = [&](const VoterClock& each) { return each.agrees_with(witness); };
    return static_cast<std::size_t>(std::ranges::count_if(clocks, agrees));
}

bool does_majority_agree(const std::vector<VoterClock>& clocks, std::size_t quorum) {
    return std::ranges::any_of(clocks, [&](const VoterClock& each) { return count_agreeing(clocks, each) >= quorum; });
}

// The voters that are up, divided by whether they can write a record.
struct JobVoters {
    std::vector<VoterClock> writers;
    std::vector<std::string> troubles;  // Of the other voters.
};

JobVoters job_voters(const Status& status) {
    JobVoters found;
    const auto add = [&](const std::string& name, const SelfReport& report, std::uint64_t unix_s) {
        if (std::ranges::contains(report.troubles, "disk_full", &Trouble::code)) {
            found.troubles.push_back("the disk of " + name + " is full");
        } else if (std::ranges::contains(report.troubles, "disk_fails", &Trouble::code)) {
            found.troubles.push_back("the disk of " + name + " cannot be written");
        } else {
            found.writers.push_back({name, unix_s == 0 ? status.unix_s : unix_s});  // 0 until a peer has answered.
        }
    };
    if (status.voter && !status.new_state) add(status.name, status.report, status.unix_s);
    for (const PeerStatus& peer : status.peers) {
        const bool is_up = status.hears(peer) && !peer.is_silent && !peer.is_stopping();
        if (peer.voter && is_up && (peer.votes || !peer.new_state)) add(peer.name, peer.report, peer.unix_s);
    }
    return found;
}

}  // namespace

bool do_jobs_lack_majority(const Status& status) {
    return !status.jobs.empty() && !does_majority_agree(job_voters(status).writers, status.quorum);
}

std::vector<std::string> why_jobs_need(const Status& status, const std::string& voter) {
    if (status.jobs.empty()) return {};
    JobVoters voters = job_voters(status);
    const std::vector<VoterClock>& writers = voters.writers;
    std::vector<std::string> troubles = std::move(voters.troubles);
    std::vector<VoterClock> others = writers;
    std::erase_if(others, [&](const VoterClock& each) { return each.voter == voter; });
    if (!does_majority_agree(writers, status.quorum) || does_majority_agree(others, status.quorum)) return {};
    if (others.empty()) return troubles;

    // If two clocks are left and disagree, the voter that is to go decides which of them is called wrong.
    const VoterClock witness =
        *std::ranges::max_element(others, {}, [&](const VoterClock& each) { return count_agreeing(writers, each); });
    for (const VoterClock& each : others) {
        if (each.agrees_with(witness)) continue;
        troubles.push_back("the clock of " + each.voter + " is " + error_of_clock(each.unix_s, witness.unix_s) +
                           " that of " + witness.voter);
    }
    return troubles;
}

bool do_jobs_lack_disks(const Status& status, const std::string& without_voter) {
    std::vector<VoterClock> writers = job_voters(status).writers;
    std::erase_if(writers, [&](const VoterClock& each) { return each.voter == without_voter; });
    return writers.size() < status.quorum;
}

}  // namespace bellwether::protocol
