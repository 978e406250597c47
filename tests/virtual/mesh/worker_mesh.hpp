// A virtual mesh whose voters serve workers, for the tests of docs/internals/rules.md, "Workers". Its default election
// is one of sessions, and it keeps what workers and voters send each other.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {

[[nodiscard]] inline ClusterOptions serving_workers(ClusterOptions options = {}) {
    options.election.candidate = protocol::Candidacy::session;
    if (options.max_workers == 0) options.max_workers = 8;
    return options;
}

// A worker, and the process that stands on it.
struct Working {
    Id host{};
    protocol::SessionId session{};
};

class WorkerMesh : public Cluster {
public:
    // The voters are out of quarantine when it returns.
    explicit WorkerMesh(ClusterOptions options = {}) : Cluster{serving_workers(std::move(options))} {
        be_witnessed([this](const Host& from, protocol::Time, protocol::Time, const protocol::Event&,
                            const protocol::Actions& actions) {
            for (const protocol::Action& action : actions) {
                const auto* send = std::get_if<protocol::Send>(&action);
                if (send == nullptr || (send->to != protocol::worker_id && !from.setup.is_worker())) continue;
                const auto to = static_cast<Id>(send->to == protocol::worker_id ? send->route.value : send->to.value);
                letters_.push_back({from.address().value, to, send->message});
            }
        });
        elapse(1s);
    }

    // A new worker whose process stands, and has had the time to be heard.
    Working join(const std::string& name, ProcessOptions options = {}) {
        const Id worker = add_worker(name);
        const protocol::SessionId session = campaign(worker, std::move(options));
        elapse(100ms);
        return {worker, session};
    }

    // The messages of this type since `forget_letters`.
    template <class Message>
    [[nodiscard]] std::vector<Message> letters(Id from, Id to) const {
        std::vector<Message> found;
        for (const Letter& letter : letters_) {
            const auto* message = std::get_if<Message>(&letter.message);
            if (message != nullptr && letter.from == from && letter.to == to) found.push_back(*message);
        }
        return found;
    }
    template <class Message>
    [[nodiscard]] Message last(Id from, Id to) {
        const std::vector<Message> all = letters<Message>(from, to);
        if (all.empty()) fail(std::to_string(from) + " has sent no such message to " + std::to_string(to));
        return all.empty() ? Message{} : all.back();
    }
    void forget_letters() { letters_.clear(); }

    [[nodiscard]] protocol::Token token(const Working& one) const { return process(one.session).token; }
    [[nodiscard]] bool is_bound(Id voter) const { return election(voter).bound_to != protocol::nobody; }

    // The process acts all the while, with the token that it has now.
    void elapse_undisturbed(const Working& one, Duration span) {
        const auto is_disturbed = [one, before = token(one)](const Cluster& cluster) {
            return !cluster.acts(one.session) || cluster.process(one.session).token != before;
        };
        elapse_without({"the work on " + std::to_string(one.host) + " has stopped", is_disturbed}, span);
    }

    // --- A worker that the test makes up, and that says whatever the test wants ---

    static constexpr Id made_up = 999;

    [[nodiscard]] protocol::WorkerHeartbeat made_up_heartbeat(std::vector<protocol::ElectionView> elections = {}) {
        return {.heartbeat{.sender = protocol::worker_id,
                           .incarnation{made_up},
                           .sent{++last_sent_},
                           .lease = host(1).setup.params.lease,
                           .membership = disk(1).membership.mark(),
                           .elections = std::move(elections)},
                .name = "made-up",
                .started{1}};
    }
    void say(Id voter, protocol::Message message) {
        inject(voter, {protocol::worker_id, std::move(message), {made_up}});
    }

    // It says that it campaigns, and asks for the vote.
    [[nodiscard]] protocol::Verdict ask(Id voter, const protocol::ElectionName& election, protocol::Term term) {
        say(voter, made_up_heartbeat({{.name = election, .stands = protocol::Stands::campaigning, .term = term}}));
        ++last_sent_;
        say(voter, protocol::VoteRequest{protocol::worker_id, {made_up}, {last_sent_}, last_sent_, election, term});
        elapse(5ms);
        return last<protocol::VoteReply>(voter, made_up).verdict;
    }

private:
    struct Letter {
        Id from{};
        Id to{};
        protocol::Message message;
    };
    std::vector<Letter> letters_;
    std::uint64_t last_sent_ = 0;
};

// Each host that runs has announced this name last; "" for no leader.
[[nodiscard]] inline Condition all_announce(const std::string& name, const std::string& election = "default") {
    return {"all announce \"" + name + "\"", [name, election](const Cluster& cluster) {
                return std::ranges::all_of(cluster.nodes(), [&](Id id) {
                    return !cluster.runs(id) || cluster.announcement(id, election).leader == name;
                });
            }};
}

}  // namespace bellwether::tests
