// What it means to an election that an operator has paused its work: no host may lead until the work is resumed.
// voter.cpp withholds the votes, and ../jobs/orders.cpp makes and ends a pause.
//
// An owner is a host that leads or has led the work. A session is a local process that waits to lead. Numbers in
// brackets are rules of docs/internals/rules.md.
#include <algorithm>

#include "protocol/base/shards.hpp"
#include "protocol/election/election.hpp"
#include "protocol/election/wait_cause.hpp"
#include "protocol/peers/voter_steps.hpp"

namespace bellwether::protocol {

namespace {

// How long after a resume the status takes a missing leader for normal. Workers (hosts that lead without a vote) learn
// of the resume only with their next heartbeat. The election itself takes much less time.
Duration time_to_resume(const Params& params) { return 4s + params.time_to_relay(); }

}  // namespace

Paused Host::pause_of(const ElectionName& election) const {
    if (!copied || copied->paused.empty() || election == voters_election()) return Paused::no;
    if (std::ranges::binary_search(copied->paused, election)) return Paused::yes;
    const auto shard = split_shard_name(election);
    const auto set = shard ? ElectionName::parse(shard->set) : std::nullopt;
    return set && std::ranges::binary_search(copied->paused, *set) ? Paused::if_shard : Paused::no;
}

// Whether the work is paused, by this host's own records or by the heartbeats of the voters. One voter that has missed
// a resume must not stop the work. So the heartbeats count only if this host reaches no majority without the voters
// that show the pause (24.3).
bool Election::is_paused() const {
    const std::uint16_t count = sessions_.front() != nullptr ? own_count() : service_.shards();
    if (holds_for(host_.pause_of(name_), count)) return true;
    const auto says_so = [&](NodeId voter) {
        const OtherNode* node = others_.find(voter);
        return node != nullptr && holds_for(node->view.remarks.paused, count) && host_.is_linked(voter) &&
               host_.liveness.find(voter)->last.votes;
    };
    return std::ranges::any_of(host_.listed_voters(), says_so) &&
           !host_.quorum.reached([&](NodeId voter) { return host_.is_linked(voter) && !says_so(voter); });
}

bool Election::is_bound_to_shard() const {
    if (voter_.is_free()) return false;
    const bool is_own = voter_.binding()->to == host_.self;
    return is_own ? own_count() != 0 || service_.shards() != 0 : voter_.binding()->shards != 0;
}

// Tells each waiting session of a pause, a resume, or another cause of its wait, so that its process can log why it
// does not lead. `Jobs` has the record of the pause, and adds the details to the message (17.17).
void Election::tell_of_wait() {
    const bool is_so = is_paused();
    const std::vector<SessionId> ignorant = sessions_.note_pause(is_so);
    const bool is_led_elsewhere = !is_leading() && known_leader().node != nobody;
    const std::vector<SessionId> told = tell_wait_causes(context(), sessions_, is_drained(), is_led_elsewhere);
    for (const SessionId session : ignorant) {
        // The session has just been told another cause of its wait, so "resumed" would mislead it.
        if (std::ranges::contains(told, session)) continue;
        const auto shard = split_shard_name(name_, own_count());
        const auto is_alone = [](const auto& other) { return other.second.view.remarks.paused == Paused::yes; };
        const bool is_of_set =
            shard && host_.pause_of(name_) != Paused::yes && std::ranges::none_of(others_.all(), is_alone);
        const ElectionName work = is_of_set ? ElectionName::parse(shard->set).value_or(name_) : name_;
        const session::Pending paused{"paused", work.str() + " is paused (`bellwether status` on a voter says why)"};
        const session::Pending resumed{"not_leading", work.str() + " is resumed"};
        host_.actions.emplace_back(is_so ? TellSession{session, paused, work} : TellSession{session, resumed});
    }
}

// Adds the owners that have not confirmed that the paused work has stopped. While this voter still supports the last
// owner, that owner is always added. Its own report is still to come, and is worth more than what another voter has
// passed on (24.10).
void Election::add_unconfirmed_owners(const ElectionName& paused, std::vector<UnconfirmedOwner>& owners) const {
    const auto shard = split_shard_name(name_);
    const bool is_of_set = shard && shard->set == paused.view() && (service_.shards() != 0 || is_bound_to_shard());
    if (name_ != paused && !is_of_set) return;
    const PauseWatch& watch = leader_view_.pauses();
    for (const PauseWatch::Owner* owner : {&watch.earlier(), &watch.last()}) {
        if (owner->term == Term{}) continue;
        if (owner == &watch.last() && is_bound()) {
            owners.push_back({paused, owner->host, never});
        } else if (owner->word != PauseWatch::Word::stopped) {
            owners.push_back({paused, owner->host, owner->led_until});
        }
    }
    if (remarks().has_hung_shard()) owners.push_back({paused, host_.name_of(host_.self.node), host_.now});
    for (const auto& [id, node] : others_.all()) {
        if (node.view.remarks.has_hung_shard() && host_.liveness.hears({id, node.incarnation}, host_.now))
            owners.push_back({paused, host_.name_of(id), host_.now});
    }
}

// --- PauseWatch ---

// Notes in each step which host owns the work. A node that this one does not hear may lead for as long as any voter
// supports it, so it counts as an owner. So does an earlier incarnation of this node. Otherwise a pause could report
// success while their work still runs (24.10).
void PauseWatch::see(const Host& host, const Others& others, const KnownLeader& leader, bool is_paused) {
    paused_until_ = is_paused ? never : leader.node == nobody ? std::min(paused_until_, host.now) : long_ago;
    if (leader.token != Token{}) return see_owner(host, term_of(leader.token), leader.node, leader.worker);
    for (const auto& [id, voter] : others.all()) {
        const Instance supported = voter.view.supports;
        const bool is_unheard = supported.node != nobody && supported != host.self &&
                                !host.means_workers(supported.node) && !host.liveness.hears(supported, host.now);
        const bool is_over =
            voter.view.voted < last_.term || (voter.view.voted == last_.term && last_.word != Word::none);
        if (is_unheard && !is_over && host.liveness.hears({id, voter.incarnation}, host.now))
            return see_owner(host, voter.view.voted, supported.node, "");
    }
    last_.led_until = std::min(last_.led_until, host.now);
}

void PauseWatch::see_owner(const Host& host, Term term, NodeId node, const std::string& worker) {
    if (term != last_.term) {
        last_.led_until = std::min(last_.led_until, host.now);
        if (last_.word != Word::stopped) earlier_ = last_;
        last_ = {.term = term, .host = worker.empty() ? host.name_of(node) : worker};
    }
    last_.led_until = never;
}

void PauseWatch::hear_letting_go(Term term, Reason reason, bool ran_on) {
    const Word word = ran_on || reason == Reason::lease_lost ? Word::may_run : Word::stopped;
    for (Owner* owner : {&earlier_, &last_}) {
        if (owner->term == term) owner->word = std::max(owner->word, word);
    }
}

bool PauseWatch::is_resuming(const Host& host, Time now) const {
    return paused_until_ != never && paused_until_ > now - time_to_resume(host.params());
}

}  // namespace bellwether::protocol
