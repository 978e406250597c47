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
    Sent message{};  // The newest message that bound: only a newer heartbeat lets go.
    std::uint64_t write{};  // The write of the vote that bound; 0: a claim did, which needs no disk.
    std::uint16_t shards{};  // The count that the vote for another node, or its claim, was for.
};

class Voter {
public:
    // `floor`: in an election without a record, the vote of this term and of all below it is spent.
    explicit Voter(Term floor) : term_(floor), disk_term_(floor) {}
    void restore(const ElectionRecord& record);

    [[nodiscard]] Term term() const { return term_; }
    [[nodiscard]] Instance vote() const { return vote_; }
    [[nodiscard]] Term term_on_disk() const { return disk_term_; }
    [[nodiscard]] bool is_on_disk(const Host& host) const { return host.is_stored(write_); }
    [[nodiscard]] const std::optional<Binding>& binding() const { return binding_; }
    [[nodiscard]] bool is_free() const { return !binding_; }
    // Free, or bound to a leader of the first release that passes its lease on to that node.
    [[nodiscard]] bool is_free_for(NodeId node, const Others& others) const;
    [[nodiscard]] bool has_grants_to_send() const { return !waiting_.empty(); }
    // What a heartbeat may show: a vote only once it is on disk.
    [[nodiscard]] Instance shown_support(const Host& host) const;

    // Frees this voter if its promise to the node that it supports has run out. That is how a failover begins (3.2).
    void check_promise(const Context& context);
    void hear_letting_go(const Context& context, const Heartbeat& news, const ElectionView& view);
    void hear_claim(const Context& context, const Heartbeat& news, const ElectionView& view);
    // The promise to a candidate goes on, and with it the vote for its count (20.4).
    void hear_candidacy(const Context& context, const Heartbeat& news) const;
    void let_go() { binding_.reset(); }
    void drop_grants() { waiting_.clear(); }  // Those that wait for the disk.

    // This node campaigns: it votes for itself, and asks for the write. Returns the number of that.
    std::uint64_t vote_for_self(Host& host, Term term, Sent since);

    // It has missed the election of a leader that it hears: it stores the vote that it would have given.
    void catch_up(Host& host, const Others& others);
    void catch_up_with(Host& host, Instance leader, Term term);

    // The first rule that stands in the way of the vote names the verdict.
    [[nodiscard]] Verdict judge(const Host& host, const Others& others, const VoteRequest& request) const;
    // Sends the verdict, or, of a vote, the grant once it is on disk.
    void answer(const Context& context, const VoteRequest& request, Route route, Verdict verdict);
    void on_stored(const Context& context);

    // The heir may ask before this voter has heard the leader let go, and is refused as `bound` then. Its question is
    // kept, and returned once the voter is free for that heir.
    struct Question {
        VoteRequest request{};
        Route route{};
        std::uint64_t write{};  // The write of the vote, if it is granted.
    };
    [[nodiscard]] std::optional<Question> take_early_question(NodeId heir, const Others& others);
    void forget_early_question() { early_.reset(); }

    // No term up to the floor is voted in any more.
    void raise_floor(Host& host);

private:
    void reply(const Context& context, const VoteRequest& request, Verdict verdict, Route route) const;

    Term term_;
    Instance vote_{};
    std::uint64_t write_ = 0;  // The write of the last vote.
    Term disk_term_;
    Term last_life_voted_{};  // The term in which an earlier life voted for a node; none if that vote is spent.
    std::optional<Binding> binding_;
    std::vector<Question> waiting_;  // Granted, but the last vote is not on disk yet.
    std::optional<Question> early_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
