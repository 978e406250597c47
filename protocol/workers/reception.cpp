#include "protocol/workers/reception.hpp"

#include <algorithm>

#include "protocol/setup.hpp"

namespace bellwether::protocol {

namespace {

// Calls `visit` with each election for which this life is a candidate, and with its place there.
void for_each_application(const Life& life, const auto& visit) {
    const Heartbeat& last = life.peer.last;
    const auto stands = [](const ElectionView& view) { return view.stands != Stands::none; };
    const auto taken = static_cast<std::size_t>(std::ranges::count_if(last.elections, stands));
    for (const ElectionView& view : last.elections) {
        if (view.eligible == Eligible::no || !life.peer.is_last_believed()) continue;
        visit(view.name, Applicant{.eligible = view.eligible,
                                   .priority = view.priority,
                                   .has_lasted = !last.quarantine,
                                   .links = life.links.size(),
                                   .room = max_elections - taken + (stands(view) ? 1U : 0U),
                                   .started = life.started,
                                   .life = last.incarnation,
                                   .stands = stands(view)});
    }
}

void add_names_of(const Life& life, std::set<ElectionName>& names) {
    for (const ElectionView& view : life.peer.last.elections) names.insert(view.name);
}

}  // namespace

bool Life::reaches(NodeId voter) const { return std::ranges::find(links, voter) != links.end(); }

const std::vector<std::uint8_t>* Life::metadata_of(std::uint32_t version) const {
    const auto found = std::ranges::find(metadata, version, metadata_version);
    return found == metadata.end() ? nullptr : &*found;
}

const Life* Reception::find(Incarnation life) const {
    const auto place = lives_.find(life);
    return place == lives_.end() ? nullptr : &place->second;
}

bool Reception::is_repetition(const WorkerHeartbeat& message) const {
    const Life* life = find(message.heartbeat.incarnation);
    return life != nullptr && life->peer.is_last_believed() && message.links == life->links &&
           message.heartbeat.quarantine == life->peer.last.quarantine &&
           has_list_of(message.heartbeat, message.list_since, life->peer.last);
}

std::set<ElectionName> Reception::hear(Time now, const WorkerHeartbeat& message, Route route, bool is_believed,
                                       Time promise_until) {
    Life& life = lives_[message.heartbeat.incarnation];
    Peer& peer = life.peer;
    const bool is_short = message.list_since != Sent{};
    std::set<ElectionName> names = life.concerns;
    if (!is_short) {
        add_names_of(life, names);
        dequeue(life);
    }

    std::vector<ElectionView> list = std::move(peer.last.elections);
    peer.last = message.heartbeat;
    if (is_short) peer.last.elections = std::move(list);
    if (!is_short) life.metadata = message.metadata;
    if (life.name.empty() || life.links != message.links) life.links_since = now;
    life.links = message.links;
    life.route = route;
    if (life.name.empty()) {
        life.name = message.name;
        life.started = message.started;
    }
    if (is_believed) {
        peer.heard = peer.last.sent;
        promise(life, promise_until);
    }

    if (!is_short) {
        add_names_of(life, names);
        enqueue(life);
    }
    return names;
}

void Reception::hear_request(Incarnation life, const ElectionName& election, Time promise_until) {
    promise(lives_.at(life), promise_until);
    note_concern(life, election, true);
}

void Reception::note_concern(Incarnation life, const ElectionName& election, bool is_concerned) {
    std::set<ElectionName>& concerns = lives_.at(life).concerns;
    if (is_concerned) {
        concerns.insert(election);
    } else {
        concerns.erase(election);
    }
}

void Reception::promise(Life& life, Time until) {
    const Incarnation id = life.peer.last.incarnation;
    promises_.erase({life.peer.heard_until, id});
    life.peer.heard_until = std::max(life.peer.heard_until, until);
    promises_.emplace(life.peer.heard_until, id);
}

std::vector<Life> Reception::expire(Time now) {
    std::vector<Life> gone;
    while (next_deadline() <= now) {
        Life life = std::move(lives_.extract(promises_.begin()->second).mapped());
        promises_.erase(promises_.begin());
        dequeue(life);
        add_names_of(life, life.concerns);
        gone.push_back(std::move(life));
    }
    return gone;
}

void Reception::enqueue(const Life& life) {
    for_each_application(life, [&](const ElectionName& name, const Applicant& place) { queues_[name].insert(place); });
}

void Reception::dequeue(const Life& life) {
    for_each_application(life, [&](const ElectionName& name, const Applicant& place) {
        Queue& waiting = queues_[name];
        waiting.erase(place);
        if (waiting.empty()) queues_.erase(name);
    });
}

const Reception::Queue& Reception::queue(const ElectionName& election) const {
    static const Queue empty;
    const auto place = queues_.find(election);
    return place == queues_.end() ? empty : place->second;
}

void Reception::owe_answer(const Owed& answer) {
    if (std::ranges::find(owed_, answer.life, &Owed::life) == owed_.end()) owed_.push_back(answer);
}

}  // namespace bellwether::protocol
