// What an operator's pause means to the elections. docs/internals/rules.md, "Pauses". The safety rule is in voter.cpp,
// and ../jobs/orders.cpp makes and ends a pause.
#include <algorithm>

#include "protocol/base/shards.hpp"
#include "protocol/election/election.hpp"
#include "protocol/peers/voter_steps.hpp"

namespace bellwether::protocol {

Paused Host::pause_of(const ElectionName& election) const {
    if (!copied || copied->paused.empty() || election == voters_election()) return Paused::no;
    if (std::ranges::binary_search(copied->paused, election)) return Paused::yes;
    const auto shard = split_shard_name(election);
    const auto set = shard ? ElectionName::parse(shard->set) : std::nullopt;
    return set && std::ranges::binary_search(copied->paused, *set) ? Paused::if_shard : Paused::no;
}

// 24.3. One voter that has missed a resume must not stop the work, so others count only if they block each majority.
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

}  // namespace bellwether::protocol
