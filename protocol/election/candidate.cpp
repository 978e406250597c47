#include "protocol/election/candidate.hpp"

namespace bellwether::protocol {

// 7.9: a deadline that has passed, as after a freeze, is not renewed. The campaign would go on binding its voters.
void Candidate::count_own_vote(const Context& context, Duration timeout) {
    if (!own_vote_counted && context.host.is_stored(write) && context.host.now <= deadline) {
        own_vote_counted = true;
        deadline = context.host.now + timeout;
        if (!context.host.stores()) return;  // It has no vote.
        context.decide({.rule = Rule::own_vote_written, .term = term});
        tally.count(context.host.self.node, Verdict::granted);
    }
}

void Candidate::count(const Context& context, const VoteReply& reply) {
    const Host& host = context.host;
    if (is_heir && reply.verdict == Verdict::bound) {
        return;  // The voter has not heard the letting go yet, and answers again when it has.
    }
    if (tally.count(reply.sender, reply.verdict) == Tally::Counted::contradiction) {
        context.decide(
            {.rule = Rule::reply_contradicts, .peer = reply.sender, .term = reply.term, .verdict = reply.verdict});
        return;
    }
    context.decide({.rule = Rule::reply_counted,
                    .peer = reply.sender,
                    .term = reply.term,
                    .have = tally.grants(),
                    .need = host.quorum.needed(),
                    .verdict = reply.verdict});
    if (reply.verdict == Verdict::granted && reply.ack <= host.last_sent()) {
        const Duration voters_lease = reply.lease > Duration{} ? reply.lease : host.params().lease;
        lease.count(reply.sender, reply.ack, host.liveness.worth(voters_lease));
    }
}

// 9.2: the voter must still show this vote. A floor may have replaced it, as after a start with --tokens-above.
void Candidate::count_support(const Heartbeat& news, const ElectionView& view, Sent echo, Duration worth) {
    if (view.voted == term) {
        lease.count(news.sender, echo, worth);
    }
}

CampaignEnd Candidate::end(const Host& host, bool is_manned) const {
    const bool is_copy = !host.votes() && host.stores();
    const bool is_granted =
        own_vote_counted && host.quorum.reached([&](NodeId voter) { return tally.granted_by(voter); });
    const bool is_leased = host.now < lease.until(host.quorum, host.self.node, host.now);
    if (is_copy) {
        return CampaignEnd::copied;
    }
    if (!is_manned) {
        return CampaignEnd::unmanned;
    }
    if (host.leaving) {
        return CampaignEnd::leaves;
    }
    if (is_granted && is_leased) {
        return CampaignEnd::won;
    }
    const auto may_grant = [&](NodeId voter) {
        const bool is_out_of_reach = host.is_worker() && !host.is_linked(voter);  // 21.18
        return tally.granted_by(voter) || (!tally.refused_by(voter) && !is_out_of_reach);
    };
    if (!host.quorum.reached(may_grant)) {
        return CampaignEnd::refused;
    }
    return host.now >= deadline ? CampaignEnd::late : CampaignEnd::none;
}

}  // namespace bellwether::protocol
