// What local processes are told about the leader of an election. Nothing here counts for a vote or a lease.
//
// A claim is a heartbeat whose sender says that it leads, with its fencing token. A worker is a host that may lead, but
// has no vote and no disk. Numbers in brackets are rules of docs/internals/rules.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/election/context.hpp"
#include "protocol/election/others.hpp"

namespace bellwether::protocol {

struct KnownLeader {
    NodeId node{};
    Token token{};
    Reason reason{};
    std::uint32_t metadata_version{};
    // The next three fields are set only if the leader is a worker.
    std::string worker{};  // The worker's name.
    Incarnation life{};
    NodeId told_by{};  // A voter that supports the worker, and can be asked for the worker's metadata.

    [[nodiscard]] NodeId source() const { return told_by == nobody ? node : told_by; }
};

// A node that this one does not hear, while voters that it does hear go on supporting that node. The work then probably
// has a leader, so the status reports no outage (16.7).
struct UnheardLeader {
    NodeId node{};
    std::vector<NodeId> supporters{};
    Term voted{};  // The lowest term in which one of the supporters has last voted.
};
[[nodiscard]] UnheardLeader unheard_leader(const Host& host, const Others& others);

// Remembers which of the last leaders have said that their work has stopped, and when the work was last paused. An
// operator's pause succeeds only if each host that has led since the operator's command has said so. No election
// depends on this class, whose functions are in pause.cpp (24.10).
class PauseWatch {
public:
    // What a leader has said about its work when it stepped down. If two reports on one leadership differ, the later
    // value in this list counts, so a doubt outweighs `stopped`.
    enum class Word : std::uint8_t { none, stopped, may_run };
    struct Owner {
        Term term{};  // The term of this leadership; 0: the entry is empty.
        std::string host{};
        Time led_until = never;
        Word word{};
    };

    void see(const Host& host, const Others& others, const KnownLeader& leader, bool is_paused);
    void hear_letting_go(Term term, Reason reason, bool ran_on);

    [[nodiscard]] const Owner& last() const { return last_; }
    // The newest leader before `last()` that had not said `stopped` when the next one came.
    [[nodiscard]] const Owner& earlier() const { return earlier_; }
    // Whether a pause has just ended, and no host has led since.
    [[nodiscard]] bool is_resuming(const Host& host, Time now) const;

private:
    void see_owner(const Host& host, Term term, NodeId node, const std::string& worker);

    Owner last_;
    Owner earlier_;
    Time paused_until_ = long_ago;
};

class LeaderView {
public:
    explicit LeaderView(std::uint64_t last_seq) : seq_(last_seq) {}

    [[nodiscard]] std::uint64_t last_seq() const { return seq_; }
    [[nodiscard]] std::uint64_t leader_changes() const { return leader_changes_; }
    // The present leader, or the most recent one while there is none.
    [[nodiscard]] NodeId last_leader() const { return last_leader_; }
    [[nodiscard]] bool has_led_last(const Host& host) const {
        return last_leader_ == host.self.node && (!host.is_worker() || last_life_ == host.self.incarnation);
    }
    [[nodiscard]] Reason why_no_leader() const { return why_no_leader_; }
    // When an announcement or a request for metadata is next due. An unchanged announcement repeats after `interval`.
    [[nodiscard]] Time next_deadline(Time now, Duration interval) const;

    [[nodiscard]] Token highest_claim() const { return highest_claim_; }
    void note_claim(Token token) {
        // A new claim restarts the time without a leader, even if that leader has stepped down before this node could
        // announce it.
        if (token > highest_claim_) lack_since_ = never;
        highest_claim_ = std::max(highest_claim_, token);
    }
    void note_parting(Reason why) { why_leader_left_ = why; }
    // After a restart: the daemon has logged `term` before, and the term in the log must not fall (16.8).
    void recall_campaign(Term term) { told_term_ = term; }

    // Measures for how long a host has wanted to lead while no leader is known. Only the status uses that time.
    void note_lack(Time now, bool lacks_leader) { lack_since_ = lacks_leader ? std::min(lack_since_, now) : never; }
    [[nodiscard]] std::optional<Duration> without_leader_for(Time now) const {
        return lack_since_ == never ? std::nullopt : std::optional{now - lack_since_};
    }

    [[nodiscard]] PauseWatch& pauses() { return pauses_; }
    [[nodiscard]] const PauseWatch& pauses() const { return pauses_; }

    // The leader according to the heartbeats of the other nodes: the sender of the highest claim, or else the node that
    // a majority supports (16.1, 16.2).
    [[nodiscard]] KnownLeader heard_of(const Host& host, const Others& others) const;

    struct Own {
        RoleName role{};
        Term term{};
        // The leader's metadata, if this node leads or supports the worker that leads.
        const std::vector<std::uint8_t>* metadata{};
    };
    // The next announcement, if one is due: on each change, and after `interval`.
    [[nodiscard]] std::optional<Announcement> next(const Context& context, const KnownLeader& leader, const Own& own,
                                                   Duration interval);
    void announce(const Context& context, Announcement said, std::uint16_t shards = 0, bool is_paused = false,
                  const UnheardLeader& unheard = {}, bool is_lock = false);
    [[nodiscard]] bool has_announced_leader() const { return announced_ && announced_->leader_id != nobody; }
    // Makes the announcement due in this step, even if nothing has changed.
    void repeat() { announced_at_ = long_ago; }

    void on_response(const Response& response);  // Takes the answer to this node's request for the leader's metadata.

private:
    [[nodiscard]] static NodeId supported_by_quorum(const Host& host, const Others& others);
    [[nodiscard]] Announcement describe(const Context& context, const KnownLeader& leader, const Own& own);
    [[nodiscard]] const std::vector<std::uint8_t>* metadata_of(const Context& context, const KnownLeader& leader,
                                                               const Own& own);
    [[nodiscard]] Time repeat_at(Duration interval) const;
    void fetch_metadata(const Context& context, const KnownLeader& leader);
    void tell_change(const Context& context, const KnownLeader& leader, const Own& own, Reason reason);

    // The metadata that the leader publishes about itself, and the state of the request that fetches it.
    struct Metadata {
        NodeId node{};
        std::uint32_t version{};
        std::vector<std::uint8_t> bytes{};
        std::uint64_t asked{};  // The number of the request that is under way; 0: none is.
        NodeId asked_node{};
        std::uint32_t asked_version{};
        Time asked_at = long_ago;
        // Until then the announcement of a new leader waits for its metadata, so that subscribers get both
        // together (16.6).
        Time awaited_until = long_ago;

        // When to repeat the request. The node asks once a second until an answer comes.
        [[nodiscard]] Time next_request() const { return asked != 0 ? asked_at + idle_announcement : never; }
    };

    Token highest_claim_{};  // The highest token of any claim that this node has heard or made.
    NodeId last_leader_{};
    Incarnation last_life_{};  // The incarnation of `last_leader_`, if that is a worker.
    // The reason that the last leader gave when it stepped down, if it gave one.
    std::optional<Reason> why_leader_left_;
    Reason why_no_leader_ = Reason::unknown;
    Metadata fetched_;
    std::uint64_t seq_;
    Time announced_at_ = long_ago;
    std::optional<Announcement> announced_;
    // This field and the next three are what the last `RoleChange` has reported, so that only a change is logged.
    RoleName told_role_ = RoleName::follower;
    Term told_term_{};
    NodeId told_leader_{};
    Token told_token_{};
    std::uint64_t leader_changes_ = 0;
    PauseWatch pauses_;
    Time lack_since_ = never;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
