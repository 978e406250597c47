#include "node/workers/dialer.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "node/mesh/socket_options.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::NodeId;
using protocol::RosterVoter;
using protocol::Time;

namespace {

constexpr protocol::Duration look_at_obstacles_every = 500ms;
// A voter that dies during a handshake looks like one with another key.
constexpr protocol::Duration obstacle_counts_after = 1s;
// The network may be slow, for all that a worker knows before its first roster.
constexpr protocol::Params timing_before_roster{.lease = longest_handshake};
// Such a voter is dialed only every second or two.
constexpr protocol::Params timing_for_retired{.lease = protocol::max_lease};

}  // namespace

Dialer::Dialer(zmq::context_t& context, std::string cluster, KeyPair own, Rosters& rosters,
               protocol::Duration ask_every)
    : shared_{.context = context, .cluster = std::move(cluster), .ask_every = ask_every},
      own_{std::move(own)},
      rosters_{rosters} {
    follow_rosters();
}

void Dialer::watch_with(Poller& poller) {
    poller_ = &poller;
    poller.watch(shared_.resolver.fd());
    poller.watch(alarm_.fd());
    for (VoterLink& link : links_) link.watch_with(poller);
}

void Dialer::receive() {
    alarm_.silence();
    for (const Resolved& answer : shared_.resolver.take()) {
        for (VoterLink& link : links_) link.resolved(answer);
    }
    const Time now = clock_now();
    VoterLink::News all;
    for (VoterLink& link : links_) {
        const VoterLink::News news = link.receive(now);
        if (news.has_roster) rosters_.take(link.supplied());
        all = {all.has_more || news.has_more, all.has_opened || news.has_opened, all.has_failed || news.has_failed,
               all.has_roster || news.has_roster};
    }
    has_more_ = all.has_more;
    has_opened_ |= all.has_opened;
    if (all.has_failed) std::ranges::for_each(links_, &VoterLink::ask_soon);
    if (all.has_opened || all.has_failed || all.has_roster) follow_rosters();
    if (next_look_ <= now) log_obstacles(now);
    set_alarm();
}

bool Dialer::deliver(const EventSink& sink) {
    shared_.inbox.deliver(sink);
    return has_more_;
}

void Dialer::send(NodeId to, const protocol::Message& message, Time now) {
    const auto link = std::ranges::find_if(links_, [&](const VoterLink& l) { return l.id() == to && l.is_open(); });
    if (link != links_.end()) shared_.codec.encode(message, frame_);
    if (link == links_.end() || !link->send(frame_, now)) shared_.refusals.count("sends_dropped");
}

protocol::Params Dialer::timing_for(NodeId voter) const {
    if (rosters_.is_retired(voter)) return timing_for_retired;
    const SuppliedRoster& followed = rosters_.followed();
    return followed.roster ? followed.roster->params : timing_before_roster;
}

void Dialer::follow_rosters() {
    const std::vector<RosterVoter> before = std::exchange(places_, rosters_.places());
    for (VoterLink& link : links_) {
        link.set_timing(timing_for(link.id()));
        const auto place = std::ranges::find(places_, link.id(), &RosterVoter::id);
        const auto former = std::ranges::find(before, link.id(), &RosterVoter::id);
        if (place != places_.end() && place->public_keys != former->public_keys) link.change_keys(*place, nullptr);
    }
    choose_links();
    has_obstacles_ = true;
    set_alarm();
}

// A voter that serves this worker needs no second link, and keeps the one that it has: it may not have moved to its
// new address yet. Any other voter is dialed at all its addresses.
void Dialer::choose_links() {
    std::map<NodeId, const VoterLink*> serving;
    for (const VoterLink& link : links_) {
        const bool is_wanted = std::ranges::contains(places_, link.id(), &RosterVoter::id);
        if (is_wanted && link.serves(rosters_.mesh())) serving.try_emplace(link.id(), &link);
    }
    for (auto link = links_.begin(); link != links_.end();) {
        const auto is_its = [&](const RosterVoter& place) { return link->is_at(place); };
        const auto chosen = serving.find(link->id());
        if (chosen != serving.end() ? chosen->second == &*link : std::ranges::any_of(places_, is_its)) {
            ++link;
            continue;
        }
        link->leave();
        link = links_.erase(link);
    }
    for (const RosterVoter& place : places_) {
        const auto is_there = [&](const VoterLink& link) { return link.is_at(place); };
        if (place.port == 0 || serving.contains(place.id) || std::ranges::any_of(links_, is_there)) continue;
        VoterLink& link = links_.emplace_back(shared_, place, own_, timing_for(place.id));
        if (poller_ != nullptr) link.watch_with(*poller_);
    }
}

void Dialer::change_key(KeyPair own) {
    if (own.public_key == own_.public_key) return;
    own_ = std::move(own);
    for (VoterLink& link : links_) link.change_keys(*std::ranges::find(places_, link.id(), &RosterVoter::id), &own_);
    follow_rosters();
}

bool Dialer::is_open(NodeId voter) const {
    return std::ranges::any_of(links_, [&](const VoterLink& link) { return link.id() == voter && link.is_open(); });
}

// Of several addresses, one where a daemon answers tells more than one where none does.
Obstacle Dialer::obstacle(NodeId voter) const {
    std::vector<Obstacle> obstacles;
    for (const VoterLink& link : links_) {
        if (link.id() != voter) continue;
        if (link.is_open()) return link.obstacle(rosters_.mesh());
        obstacles.push_back(link.obstacle(rosters_.mesh()));
    }
    const auto is_of_keys = [](const Obstacle& obstacle) { return obstacle.fault >= protocol::LinkFault::refuses_key; };
    if (const auto found = std::ranges::find_if(obstacles, is_of_keys); found != obstacles.end()) return *found;
    if (!obstacles.empty() || !std::ranges::contains(places_, voter, &RosterVoter::id)) {
        return obstacles.empty() ? Obstacle{} : obstacles.front();
    }
    return {protocol::LinkFault::other, "has no address for workers",
            "give it `workers` in the file of the mesh, and reload the voters"};
}

void Dialer::log_obstacles(Time now) {
    next_look_ = now + look_at_obstacles_every;
    has_obstacles_ = false;
    std::set<NodeId> seen;
    for (const RosterVoter& voter : places_) {
        if (seen.insert(voter.id).second) log_obstacle(voter, now);
    }
    std::erase_if(told_, [&](const auto& entry) { return !seen.contains(entry.first); });
}

void Dialer::log_obstacle(const RosterVoter& voter, Time now) {
    const Obstacle found = obstacle(voter.id);
    Told& told = told_[voter.id];
    if (found.remedy.empty() && is_open(voter.id)) {
        if (!told.remedies.empty()) spdlog::info("voter {}: serves this worker now", voter.name);
        told = {};
        return;
    }
    if (rosters_.is_retired(voter.id)) return;
    has_obstacles_ = true;
    if (std::exchange(told.pending, found.remedy) != found.remedy) told.pending_since = now;
    if (found.remedy.empty() || now < told.pending_since + obstacle_counts_after) return;
    if (told.remedies.insert(found.remedy).second)
        spdlog::warn("voter {}: {}: {}", voter.name, found.text, found.remedy);
}

// While all is well, the heartbeats wake the loop often enough.
void Dialer::set_alarm() {
    Time next = has_obstacles_ ? next_look_ : protocol::never;
    for (const VoterLink& link : links_) next = std::min(next, link.deadline());
    alarm_.set(next);
}

std::vector<protocol::Counter> Dialer::counters() const {
    std::vector<protocol::Counter> counters;
    shared_.refusals.append_counters(counters);
    return counters;
}

}  // namespace bellwether::node
