#include "protocol/election/forwarded_transfers.hpp"

#include <algorithm>

#include "protocol/election/requester.hpp"

namespace bellwether::protocol {

void ForwardedTransfers::forward(const Context& context, NodeId leader, NodeId target, Duration hold,
                                 std::uint64_t command, Duration patience, Incarnation target_life) {
    Host& host = context.host;
    const std::uint64_t request = host.next_request();
    pending_.push_back({command, request, leader, host.now + patience});
    host.send(leader, Request{.sender = host.self.node,
                              .incarnation = host.self.incarnation,
                              .request = request,
                              .election = context.election,
                              .kind = RequestKind::transfer,
                              .target = target,
                              .hold_ms = static_cast<std::uint32_t>(hold / 1ms),
                              .target_life = target_life});
}

void ForwardedTransfers::on_response(const Context& context, const Response& response) {
    const auto answered = std::ranges::find_if(
        pending_, [&](const Forwarded& one) { return one.request == response.request && one.to == response.sender; });
    if (answered != pending_.end()) {
        answer(context, {.command = answered->command}, response.done, response.reason, response.text);
        pending_.erase(answered);
    }
}

void ForwardedTransfers::give_up_the_late(const Context& context) {
    std::erase_if(pending_, [&](const Forwarded& one) {
        if (context.host.now < one.deadline) {
            return false;
        }
        answer(context, {.command = one.command}, false, "timeout", "the leader did not answer");
        return true;
    });
}

Time ForwardedTransfers::next_deadline(Time now) const {
    Time next = never;
    for (const Forwarded& one : pending_) {
        next = one.deadline > now ? std::min(next, one.deadline) : next;
    }
    return next;
}

}  // namespace bellwether::protocol
