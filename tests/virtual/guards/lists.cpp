#include "tests/virtual/guards/lists.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

#include "protocol/peers/voter_steps.hpp"

namespace bellwether::guards {

using namespace protocol;

namespace {

constexpr std::uint64_t numbers_of_a_term = 1000;
constexpr std::uint64_t repetitions = 2;

bool differ_by_one(const std::vector<NodeId>& list, const std::vector<NodeId>& other) {
    std::vector<NodeId> in_only_one;
    std::ranges::set_symmetric_difference(list, other, std::back_inserter(in_only_one));
    return in_only_one.size() == 1;
}

}  // namespace

void ListGuards::begin(const Step& step) {
    const Life& life = step.life;
    if (!life.has_news) return;
    const Heard& last = *life.heard_of(step.received<Heartbeat>()->sender);
    const bool is_linked = life.now < at_ns(last.echoed.value) + life.params.counted(life.promise_to(last.lease));
    if (last.is_believed && last.is_intact && is_linked)
        settled_from_.try_emplace(last.from.node, life.now + life.params.outlasting(last.longest));
}

void ListGuards::check(Step& step, const Action& action) {
    const Life& life = step.life;
    if (const auto* store = std::get_if<Store>(&action)) {
        const Membership& list = store->record.membership;
        if (list.mark() == life.newest.membership.mark()) return;
        const auto* heartbeat = step.received<Heartbeat>();
        if (heartbeat != nullptr && heartbeat->membership == list.mark()) return take(step, store->record, *heartbeat);
        floor_of_newest_ = store->record.floor;
        // New state also gets the list of a file that has changed (14.12).
        if (!life.is_new && list.lists != life.uses.lists) take_step(step, store->record);
    } else if (std::holds_alternative<VotersChanged>(action)) {
        go_by(step);
    } else if (const auto* publish = std::get_if<Publish>(&action)) {
        step.need("14.5 show the floor", publish->heartbeat.floor >= floor_to_show_);
    } else if (const auto* decision = std::get_if<Decision>(&action);
               decision != nullptr && decision->rule == Rule::win) {
        const Time since = at_ns(life.standing_in(decision->election)->since.value);
        step.need("14.3 candidates let go", since >= used_since_);
    }
}

// New state has agreed on its list with no node, so it may take an older one (14.10, 14.12).
void ListGuards::take(Step& step, const Durable& record, const Heartbeat& shown) {
    const Life& life = step.life;
    step.need("14.3 newer", life.is_new || record.membership.generation > life.newest.membership.generation);
    step.need("14.5 same commit", record.floor >= shown.floor);
    floor_of_newest_ = shown.floor;
}

void ListGuards::take_step(Step& step, const Durable& record) const {
    const Life& life = step.life;
    const Standing* leader = life.standing_in(voters_election());
    const std::uint64_t term = leader != nullptr && leader->has_won ? leader->term.value : 0;
    const auto is_settled = [&](NodeId voter) {
        if (voter == life.self.node) return life.now >= used_since_ + life.params.outlasting(life.params.lease);
        return settled_from_.contains(voter) && life.now >= settled_from_.at(voter);
    };
    step.need("14.4 own number first", term != 0 && life.uses.generation >= term * numbers_of_a_term);
    step.need("14.4 numbers of its term", record.membership.generation + repetitions < (term + 1) * numbers_of_a_term);
    step.need("14.4 one voter", differ_by_one(life.uses.lists.front(), record.membership.lists.front()));
    step.need("14.4 majority", Quorum{life.uses}.reached(is_settled));
    step.need("14.5 highest term", record.floor >= life.highest_ceiling);
}

void ListGuards::go_by(Step& step) {
    const Life& life = step.life;
    step.need("14.3 on disk", life.disk.membership == life.newest.membership && life.disk.membership != life.uses);
    settled_from_.clear();
    used_since_ = life.now;
    floor_to_show_ = floor_of_newest_;
}

}  // namespace bellwether::guards
