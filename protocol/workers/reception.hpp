// A voter's table of workers: the lives that it hears, what it has promised them, and in which order they wait for each
// election. It is for workers what `Liveness` is for nodes. docs/internals/rules.md 21.3 to 21.8.
//
// A heartbeat that says nothing new only moves a promise, so it costs the same however many workers there are.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/peers/liveness.hpp"
#include "protocol/step/event.hpp"
#include "protocol/workers/list_age.hpp"
#include "protocol/workers/lost_lives.hpp"
#include "protocol/workers/spreads.hpp"

namespace bellwether::protocol {

// One run of a worker's daemon.
struct Life {
    Peer peer{};  // Its last heartbeat, with the whole list, and the promise.
    std::string name{};
    Incarnation started{};
    std::vector<NodeId> links{};
    Time links_since{};
    Time came{};
    std::vector<WorkReport> works{};
    std::vector<WorkEnd> ends{};  // It repeats them for a while, and the log names each one once.
    std::uint64_t unix_s{};  // When its last heartbeat came; 0: it does not say.
    std::vector<std::vector<std::uint8_t>> metadata{};
    Route route{};
    // The elections that hear each of its heartbeats: it stands in them, or the voter is bound to it there.
    std::set<ElectionName> concerns{};
    bool stands{};  // In any election.
    // The voter has not heard the worker lately, so it gives that worker no advice to campaign (2.9, 2.10).
    bool is_silent{};

    // For people: a worker that has stopped cleanly is silent, too, but is not missed.
    [[nodiscard]] bool is_missed() const { return is_silent && (stands || !peer.last.leaving); }
    [[nodiscard]] bool reaches(NodeId voter) const;
    [[nodiscard]] const std::vector<std::uint8_t>* metadata_of(std::uint32_t version) const;  // Null if it has none.
};

// 21.8: the larger goes first. Voters that hear the same choose the same.
struct Applicant {
    bool is_heard{};  // It is not silent. All the rest is the worker's own word.
    Eligible eligible{};
    Priority priority{};
    bool is_sound{};  // The service does not keep failing there (25.8).
    bool has_lasted{};  // It has not just started, as one in a crash loop has.
    std::size_t links{};
    std::size_t room{};  // The fewer elections it stands in, the more.
    Incarnation started{};  // In a roll-out the newest worker is the last to be replaced.
    Incarnation life{};
    bool stands{};
    bool is_for_shard{};  // Then the plan of its set says which worker goes first.
    bool is_for_lock{};  // Then the workers take turns.
    friend auto operator<=>(const Applicant&, const Applicant&) = default;
};

class Reception {
public:
    explicit Reception(Time now) : opened_at_(now) {}

    [[nodiscard]] Time opened_at() const { return opened_at_; }
    [[nodiscard]] const std::map<Incarnation, Life>& lives() const { return lives_; }
    [[nodiscard]] const Life* find(Incarnation life) const;

    // For a short heartbeat: the whole one that it stands for, or itself if it only repeats the last one of its life,
    // and so changes no queue. Nothing if this voter lacks what it leaves out.
    [[nodiscard]] std::optional<WorkerHeartbeat> complete(const WorkerHeartbeat& message) const;
    // Takes a heartbeat that is newer than the last one of its life; a short one only if it is a believed repetition.
    // If it is believed, the voter supports the life for a lease. Returns the elections for which it has news.
    [[nodiscard]] std::set<ElectionName> hear(Time now, const WorkerHeartbeat& message, Route route, bool is_believed,
                                              const Params& params);
    // The voter has granted this life a vote.
    void hear_request(Incarnation life, const ElectionName& election, Time promise_until);
    void note_concern(Incarnation life, const ElectionName& election, bool is_concerned);

    // 2.9, as `Liveness` has it for nodes.
    void note_closed(Time now, Incarnation life);
    void excuse_silence(Duration span);
    // Marks the lives that have fallen silent by now, and returns them with the elections for which they wait.
    struct Silences {
        std::vector<const Life*> lives;
        std::set<ElectionName> elections;
    };
    [[nodiscard]] Silences note_silences(Time now);

    // 21.4: nothing else removes a life. Returns those whose promise has ended.
    [[nodiscard]] std::vector<Life> expire(Time now);
    [[nodiscard]] Time next_deadline() const {
        return std::min({first_promise_ends(), first_silence(), spreads.due()});
    }

    // Best first; empty if no worker is a candidate there.
    using Queue = std::set<Applicant, std::greater<>>;
    [[nodiscard]] const Queue& queue(const ElectionName& election) const;

    // Answers go out at the end of a step, when the elections have come to rest.
    struct Owed {
        Incarnation life{};
        Route route{};
        Admission admission{};
    };
    void owe_answer(const Owed& answer);
    [[nodiscard]] std::vector<Owed> take_owed() { return std::exchange(owed_, {}); }

    // 21.10: no worker may use a term above this one. It moves at most once in `time_for_a_leap`.
    Term term_bound{};
    Time term_bound_since = long_ago;

    LostLives lost;
    Spreads spreads;
    [[nodiscard]] Duration demanded_age(std::string_view set) const { return spreads.demanded_age(set); }

    ListAge list_age;  // Of the voter's own list.
    std::uint64_t turned_away = 0;

private:
    void promise(Life& life, Time until);
    [[nodiscard]] Time first_promise_ends() const { return promises_.empty() ? never : promises_.begin()->first; }
    void expect_by(Life& life, Time silent_from);
    void set_silent(Life& life, bool is_silent, std::set<ElectionName>& changed);
    [[nodiscard]] Time first_silence() const { return silences_.empty() ? never : silences_.begin()->first; }
    using Applications = std::vector<std::pair<ElectionName, Applicant>>;
    [[nodiscard]] static Applications applications_of(const Life& life);
    void requeue(const Applications& before, const Applications& now, std::set<ElectionName>& changed);

    Time opened_at_;
    std::map<Incarnation, Life> lives_;
    std::set<std::pair<Time, Incarnation>> promises_;  // One for each life.
    std::set<std::pair<Time, Incarnation>> silences_;  // One for each life that is not silent yet.
    std::map<ElectionName, Queue> queues_;
    std::vector<Owed> owed_;

    friend struct Inspector;
};

}  // namespace bellwether::protocol
