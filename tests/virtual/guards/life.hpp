// What one life of a node has been told, and what it has done, as far as its events and effects show. The guards judge
// each step by this. None of it is read from the node, so a rule that the node has lost is not lost here.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/step/action.hpp"
#include "protocol/step/event.hpp"
#include "protocol/step/setup.hpp"

namespace bellwether::guards {

using protocol::Duration;
using protocol::ElectionName;
using protocol::Instance;
using protocol::NodeId;
using protocol::Sent;
using protocol::Term;
using protocol::Time;

// The newest heartbeat of a node.
struct Heard {
    Instance from{};
    Sent sent{};
    Time at{};
    Duration lease{};
    Duration longest{};  // Its lease, or a longer promise of its last life.
    protocol::MembershipMark list{};
    bool is_intact{};
    bool boots{};  // It is new, and knows no term.
    bool is_believed{};  // It showed the list and the mesh that this life had then (14.2).
    Sent echoed{};  // By a believed heartbeat of that life: the newest message of this life that it has heard.
};

// A campaign of this life, and then its leadership.
struct Standing {
    Term term{};
    Sent since{};
    bool has_won{};
    bool may_end_unseen{};  // No decision tells of its end.
};

struct Life {
    Life(const protocol::Setup& setup, const protocol::Durable& stored, Time start);

    // Each step calls the first before the guards look at the event, and the second after they have judged an action.
    void take(Time at, const protocol::Event& event);
    void take(const protocol::Action& action);

    [[nodiscard]] const Heard* heard_of(NodeId node) const;  // Null if it was never heard.
    [[nodiscard]] const Standing* standing_in(const ElectionName& election) const;  // Null if it does not stand.
    [[nodiscard]] bool is_on_disk(const ElectionName& election, Term term, Instance vote) const;
    [[nodiscard]] Time quarantine_until() const;
    [[nodiscard]] bool is_in_quarantine() const { return now < quarantine_until(); }
    [[nodiscard]] Duration promise_to(Duration other_lease) const { return std::min(params.lease, other_lease); }

    Instance self;
    protocol::Params params;
    bool is_voter;
    Time now;

    protocol::Durable disk;
    protocol::Durable newest;  // It is on disk, or on its way there.
    protocol::Membership uses;
    bool is_new;
    std::map<ElectionName, Standing> standings;
    Term highest_ceiling{};  // In the believed heartbeats of the voters.
    bool is_told_of_first_boot = false;
    bool has_news = false;  // The event of this step is a node's heartbeat, and newer than its last one (1.3).

private:
    void hear(const protocol::Heartbeat& heartbeat);
    void note(const protocol::Decision& decision);

    std::map<NodeId, Heard> heard_;
    std::map<std::uint64_t, protocol::Durable> writes_;
    protocol::MeshId mesh_;
    Sent last_sent_{};
    Time quarantine_from_;
    Duration longest_promise_;  // Of this life and the last.
    Duration longest_lease_heard_{};  // While the state was new.
    bool is_leaving_ = false;
};

[[nodiscard]] bool begins_campaign(protocol::Rule rule);
[[nodiscard]] const protocol::ElectionRecord* record_of(const protocol::Durable& state, const ElectionName& election);

// One step of a life, for the guards to look at.
class Step {
public:
    Step(const Life& of, const protocol::Event& by) : life{of}, event_{by} {}

    template <class Message>
    [[nodiscard]] const Message* received() const {
        const auto* letter = std::get_if<protocol::Received>(&event_);
        return letter == nullptr ? nullptr : std::get_if<Message>(&letter->message);
    }
    [[nodiscard]] const protocol::Heartbeat* heartbeat() const;  // Of a node or of a worker; null for other events.

    // `guard` is the name of a rule in a model of tests/virtual/proof/.
    void need(std::string_view guard, bool holds) {
        if (!holds && broken.empty()) broken = guard;
    }

    const Life& life;
    std::string_view broken;  // The first one.

private:
    const protocol::Event& event_;
};

}  // namespace bellwether::guards
