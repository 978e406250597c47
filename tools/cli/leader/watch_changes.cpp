#include "tools/cli/leader/watch_changes.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include "client/belief.hpp"
#include "protocol/base/params.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::cli {

using protocol::Announcement;

namespace {

// The metadata of a new leader arrive a moment after its name.
constexpr protocol::Duration time_to_settle = std::chrono::milliseconds{20};

// A token of 0 is one that the node does not know. The reason is for people, and may change while no node leads.
bool is_change(const Announcement& before, const Announcement& after) {
    const bool other_token = before.token != after.token && before.token.value != 0 && after.token.value != 0;
    return before.leader != after.leader || before.metadata != after.metadata || other_token;
}

Announcement without_leader(Announcement state) {
    state.leader.clear();
    state.leader_id = {};
    state.is_leader = false;
    state.token = {};
    state.reason = protocol::Reason::unknown;
    state.metadata.clear();
    return state;
}

}  // namespace

void WatchChanges::expect(const Announcement& election, protocol::Time now) {
    elections_[election.election] = {.state = election, .known_until = now + client::silence_limit, .known_at = now};
}

void WatchChanges::hear(const client::News& news) {
    const Announcement& said = news.announcement;
    if (!elections_.contains(said.election)) {
        make_room();
        expect(without_leader(said), news.received);
    }
    Election& election = elections_.at(said.election);
    election.is_announced = news.kind != client::News::Kind::unknown;
    const bool is_known = election.is_announced && (!said.leader.empty() || said.reason != protocol::Reason::unknown);
    if (is_known) {
        election.known_at = news.received;
        election.known_until = protocol::never;
        change(election, said, news.received);
    } else if (election.known_until == protocol::never && !election.state.leader.empty()) {
        election.known_until = election.known_at + client::silence_limit;
    }
}

// Forgets the elections that the daemon no longer announces, once the command knows that they have no leader.
void WatchChanges::make_room() {
    if (elections_.size() < protocol::max_elections) return;
    std::erase_if(elections_, [](const auto& named) {
        const Election& election = named.second;
        return !election.is_announced && election.due == protocol::never && election.known_until == protocol::never;
    });
}

void WatchChanges::change(Election& election, Announcement state, protocol::Time at) {
    if (election.told && !is_change(*election.told, state)) {
        election.told = state;  // Its token may be known only now.
        election.due = protocol::never;
    } else if (election.due == protocol::never || is_change(election.state, state)) {
        election.due = at + time_to_settle;
    }
    election.state = std::move(state);
}

std::optional<Announcement> WatchChanges::next(protocol::Time now) {
    Election* first = nullptr;
    for (auto& [name, election] : elections_) {
        if (now >= election.known_until) {
            change(election, without_leader(election.state), election.known_until);
            election.known_until = protocol::never;
        }
        if (now >= election.due && (first == nullptr || election.due < first->due)) first = &election;
    }
    if (first == nullptr) return std::nullopt;
    first->due = protocol::never;
    first->told = first->state;
    return first->told;
}

protocol::Time WatchChanges::due() const {
    protocol::Time earliest = protocol::never;
    for (const auto& [name, election] : elections_) earliest = std::min({earliest, election.due, election.known_until});
    return earliest;
}

std::vector<std::string> environment_of(const Announcement& state, const std::string& run_dir) {
    const auto metadata = protocol::to_json(std::as_bytes(std::span{state.metadata}));
    return {"BELLWETHER_CLUSTER=" + state.cluster,
            "BELLWETHER_ELECTION=" + state.election.str(),
            "BELLWETHER_NODE=" + state.node,
            "BELLWETHER_LEADER=" + state.leader,
            std::string{"BELLWETHER_IS_LEADER="} + (state.is_leader ? "true" : "false"),
            "BELLWETHER_TOKEN=" + (state.token.value == 0 ? "" : std::to_string(state.token.value)),
            "BELLWETHER_REASON=" + std::string{protocol::to_string(state.reason)},
            "BELLWETHER_METADATA=" + metadata.value_or("{}"),
            "BELLWETHER_RUN_DIR=" + run_dir};
}

}  // namespace bellwether::cli
