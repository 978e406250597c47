// What local processes are told of the leader of an election. docs/internals/rules.md, "For announcements only": none
// of this counts for a vote or a lease.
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
    // Of a worker:
    std::string worker{};  // Its name.
    Incarnation life{};
    NodeId told_by{};  // A voter that supports it, and has its metadata.

    [[nodiscard]] NodeId source() const { return told_by == nobody ? node : told_by; }
};

// A node that this one does not hear, while voters that it hears go on supporting that node (16.7).
struct UnheardLeader {
    NodeId node{};
    std::vector<NodeId> supporters{};
    Term voted{};  // The lowest term that they have reached.
};
[[nodiscard]] UnheardLeader unheard_leader(const Host& host, const Others& others);

// Which of the last leaders have said that their work has stopped, and when the work was last paused. Only operators
// go by it (24.10). pause.cpp has its functions.
class PauseWatch {
public:
    // Of two words on one leadership, the later one in this list counts.
    enum class Word : std::uint8_t { none, stopped, may_run };
    struct Owner {
        Term term{};  // 0: there is none.
        std::string host{};
        Time led_until = never;
        Word word{};
    };

    void see(const Host& host, const Others& others, const KnownLeader& leader, bool is_paused);
    void hear_letting_go(Term term, Reason reason, bool ran_on);

    [[nodiscard]] const Owner& last() const { return last_; }
    [[nodiscard]] const Owner& earlier() const { return earlier_; }  // The newest one that had not said `stopped`.
    [[nodiscard]] bool is_resuming(const Host& host, Time now) const;  // A pause has just ended, and no host has led.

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
    [[nodiscard]] NodeId last_leader() const { return last_leader_; }  // The one before the present or absent one.
    [[nodiscard]] bool has_led_last(const Host& host) const {
        return last_leader_ == host.self.node && (!host.is_worker() || last_life_ == host.self.incarnation);
    }
    [[nodiscard]] Reason why_no_leader() const { return why_no_leader_; }
    // `interval`: between two announcements of the same.
    [[nodiscard]] Time next_deadline(Time now, Duration interval) const;

    [[nodiscard]] Token highest_claim() const { return highest_claim_; }
    void note_claim(Token token) {
        if (token > highest_claim_) lack_since_ = never;  // That leader may have let go before this node could see it.
        highest_claim_ = std::max(highest_claim_, token);
    }
    void note_parting(Reason why) { why_leader_left_ = why; }
    void recall_campaign(Term term) { told_term_ = term; }  // The last life of this node has logged that term.

    // Whether a host wants to lead, and no leader is known. Only the status goes by that.
    void note_lack(Time now, bool lacks_leader) { lack_since_ = lacks_leader ? std::min(lack_since_, now) : never; }
    [[nodiscard]] std::optional<Duration> without_leader_for(Time now) const {
        return lack_since_ == never ? std::nullopt : std::optional{now - lack_since_};
    }

    [[nodiscard]] PauseWatch& pauses() { return pauses_; }
    [[nodiscard]] const PauseWatch& pauses() const { return pauses_; }

    // The one that other nodes tell of.
    [[nodiscard]] KnownLeader heard_of(const Host& host, const Others& others) const;

    struct Own {
        RoleName role{};
        Term term{};
        const std::vector<std::uint8_t>* metadata{};  // If this node leads, or supports the worker that does.
    };
    // The next announcement, if one is due: on each change, and after `interval`.
    [[nodiscard]] std::optional<Announcement> next(const Context& context, const KnownLeader& leader, const Own& own,
                                                   Duration interval);
    void announce(const Context& context, Announcement said, std::uint16_t shards = 0, bool is_paused = false,
                  const UnheardLeader& unheard = {});
    [[nodiscard]] bool has_announced_leader() const { return announced_ && announced_->leader_id != nobody; }
    void repeat() { announced_at_ = long_ago; }  // In this step.

    void on_response(const Response& response);  // The metadata that a leader was asked for.

private:
    [[nodiscard]] static NodeId supported_by_quorum(const Host& host, const Others& others);
    [[nodiscard]] Announcement describe(const Context& context, const KnownLeader& leader, const Own& own);
    [[nodiscard]] const std::vector<std::uint8_t>* metadata_of(const Context& context, const KnownLeader& leader,
                                                               const Own& own);
    [[nodiscard]] Time repeat_at(Duration interval) const;
    void fetch_metadata(const Context& context, const KnownLeader& leader);
    void tell_change(const Context& context, const KnownLeader& leader, const Own& own, Reason reason);

    // What the leader says of itself, fetched from its node.
    struct Metadata {
        NodeId node{};
        std::uint32_t version{};
        std::vector<std::uint8_t> bytes{};
        std::uint64_t asked{};  // The request under way; 0: none.
        NodeId asked_node{};
        std::uint32_t asked_version{};
        Time asked_at = long_ago;
        Time awaited_until = long_ago;  // So long the announcement of that leader waits for the answer (16.6).

        // It is asked again, once a second, until it answers.
        [[nodiscard]] Time next_request() const { return asked != 0 ? asked_at + idle_announcement : never; }
    };

    Token highest_claim_{};  // Ever heard, or made.
    NodeId last_leader_{};
    Incarnation last_life_{};  // If that is a worker.
    std::optional<Reason> why_leader_left_;  // If it said so.
    Reason why_no_leader_ = Reason::unknown;
    Metadata fetched_;
    std::uint64_t seq_;
    Time announced_at_ = long_ago;
    std::optional<Announcement> announced_;
    RoleName told_role_ = RoleName::follower;  // By the last RoleChange, like the next three.
    Term told_term_{};
    NodeId told_leader_{};
    Token told_token_{};
    std::uint64_t leader_changes_ = 0;
    PauseWatch pauses_;
    Time lack_since_ = never;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
