// The vote of this node in one election: its term, its last vote, and the node to which it is bound.
// docs/internals/protocol.md, "The voter and its disk" and "Votes".
//
// A voter is bound to at most one (node, incarnation): by its vote, or by hearing a claim while it is free. It is free
// again when that node lets go, or when its promise to it has run out. Everything else follows from that.
//
// A claim is a heartbeat whose sender says that it leads. Each heartbeat that the voter hears from a node renews its
// promise to that node for one lease (protocol/peers/liveness.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/election/context.hpp"
#include "protocol/election/others.hpp"

namespace bellwether::protocol {

struct Binding {
    Instance to{};
    // The `sent` of the request or claim that bound the voter. Only a newer heartbeat can let go (3.3).
    Sent message{};
    std::uint64_t write{};  // The number of the write that stores the vote; 0: a claim bound, which needs no write.
    std::uint16_t shards{};  // The size of the set of shards that the other node's request or claim named (20.4).
};

class Voter {
public:
    // A voter without a record acts as if it had already voted in each term up to `floor`.
    explicit Voter(Term floor) : term_(floor), disk_term_(floor) {}
    void restore(const ElectionRecord& record);

    [[nodiscard]] Term term() const { return term_; }
    [[nodiscard]] Instance vote() const { return vote_; }
    [[nodiscard]] Term term_on_disk() const { return disk_term_; }
    [[nodiscard]] bool is_on_disk(const Host& host) const { return host.is_stored(write_); }
    [[nodiscard]] const std::optional<Binding>& binding() const { return binding_; }
    [[nodiscard]] bool is_free() const { return !binding_; }
    // Whether the voter is free, or bound to a leader of 0.1.0 that passes its lease on to `node`.
    [[nodiscard]] bool is_free_for(NodeId node, const Others& others) const;
    [[nodiscard]] bool has_grants_to_send() const { return !waiting_.empty(); }
    // The node that heartbeats show as supported. None while the vote for that node is not on disk (4.2).
    [[nodiscard]] Instance shown_support(const Host& host) const;

    // Frees this voter if its promise to the node that it supports has run out. That is how a failover begins (3.2).
    void check_promise(const Context& context);
    // Frees this voter if the node that it supports neither campaigns nor leads any more (3.3).
    void hear_letting_go(const Context& context, const Heartbeat& news, const ElectionView& view);
    // Binds a free voter to the sender of a claim (3.1), unless a forgotten vote (5.3), shards or a pause forbid that.
    void hear_claim(const Context& context, const Heartbeat& news, const ElectionView& view);
    // For shards: a heartbeat of the candidate that has this vote keeps the voter from other counts for one more lease
    // (20.4).
    void hear_candidacy(const Context& context, const Heartbeat& news) const;
    void let_go() { binding_.reset(); }  // This node has ceased to campaign or to lead.
    void drop_grants() { waiting_.clear(); }  // The grants that wait for the disk are never sent (14.3).

    // Votes for this node, binds to it, and begins to store the vote (7.5). Returns the number of the write.
    std::uint64_t vote_for_self(Host& host, Term term, Sent since);

    // If a leader has won a term that this voter missed, the voter stores a vote for that leader. So the term is still
    // known if the other voters lose their disks (4.6).
    void catch_up(Host& host, const Others& others);
    void catch_up_with(Host& host, Instance leader, Term term);

    // Decides a vote request by the table of rule 8.1, and changes nothing. The first condition that fails is the
    // verdict.
    [[nodiscard]] Verdict judge(const Host& host, const Others& others, const VoteRequest& request) const;
    // Acts on the verdict. A refusal is sent at once. A vote binds the voter at once, but the grant waits for the disk
    // (4.3).
    void answer(const Context& context, const VoteRequest& request, Route route, Verdict verdict);
    void on_stored(const Context& context);  // Sends the grants whose votes have reached the disk.

    // A vote request that this voter will answer later.
    struct Question {
        VoteRequest request{};
        Route route{};
        std::uint64_t write{};  // The number of the write for which a grant waits.
    };
    // In a hand-over, the heir's request may arrive before the leader's letting go, and is then refused as `bound`. The
    // voter keeps that request. This returns it, to be judged again, once the voter is free for the heir.
    [[nodiscard]] std::optional<Question> take_early_question(NodeId heir, const Others& others);
    void forget_early_question() { early_.reset(); }

    // Raises the term to the floor of the host, so that the voter gives no new vote in a term up to there.
    void raise_floor(Host& host);

private:
    void reply(const Context& context, const VoteRequest& request, Verdict verdict, Route route) const;

    Term term_;
    Instance vote_{};
    std::uint64_t write_ = 0;  // The number of the write that stores the last vote.
    Term disk_term_;
    Term last_life_voted_{};  // The term of the vote that was on disk at the start (5.3); 0: the record named no node.
    std::optional<Binding> binding_;
    std::vector<Question> waiting_;  // Granted, but the last vote is not on disk yet.
    std::optional<Question> early_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
