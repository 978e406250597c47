#include "protocol/core/state_machine.hpp"

#include <utility>

#include "protocol/core/listing.hpp"
#include "protocol/core/node.hpp"

namespace bellwether::protocol {

StateMachine::StateMachine(const Setup& setup, const Durable& stored, Time now, LastTokens last_tokens,
                           const LastCounts& last_counts)
    : node_(std::make_unique<Node>(setup, stored, now, std::move(last_tokens), last_counts)) {}
StateMachine::~StateMachine() = default;
StateMachine::StateMachine(StateMachine&&) noexcept = default;
StateMachine::StateMachine(const StateMachine& other) : node_(std::make_unique<Node>(*other.node_)) {}
StateMachine& StateMachine::operator=(StateMachine&&) noexcept = default;

Actions& StateMachine::step(Time now, const Event& event) { return node_->step(now, event); }

Time StateMachine::next_deadline() const { return node_->next_deadline(); }

Status StateMachine::status(Time now) const { return node_->status(now); }

Status StateMachine::brief_status(Time now, const ElectionName& election) const { return node_->status(now, election); }

Status StateMachine::status_for_probes(Time now) const { return node_->status_for_probes(now); }

std::vector<ElectionName> StateMachine::stopped_by_pauses() const { return node_->stopped_by_pauses(); }

std::vector<UnconfirmedOwner> StateMachine::unconfirmed_owners() const { return node_->unconfirmed_owners(); }

const DaemonStop& StateMachine::stop() const { return node_->stop(); }

std::vector<Held> StateMachine::held() const { return node_->held(); }

std::vector<ListedWorker> StateMachine::workers(Time now) const { return node_->workers(now); }

}  // namespace bellwether::protocol
