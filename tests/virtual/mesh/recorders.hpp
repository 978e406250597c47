// The histories that the nodes of a Cluster would keep, and what they tell together.
//
//     Cluster cluster;
//     Recorders recorders{cluster};
//     cluster.elapse_until(all_follow(3));
//     cluster.kill(3);
//     cluster.elapse_until(all_follow(2));
//     recorders.newest().cause    // ended
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "protocol/history/recorder.hpp"
#include "protocol/history/telling.hpp"
#include "tests/virtual/mesh/cluster.hpp"

namespace bellwether::tests {

class Recorders {
public:
    // `cluster` must outlive this object, or not run any more.
    explicit Recorders(Cluster& cluster) : cluster_{cluster} {
        cluster.be_witnessed([this](const Host& host, protocol::Time now, protocol::Time due,
                                    const protocol::Event& event,
                                    const protocol::Actions& actions) { see(host, now, due, event, actions); });
    }

    // What the disk of a node says of its last end, if it did not leave by itself.
    protocol::Cause end_of_life = protocol::Cause::crashed;
    // So old is what the disk of a node tells of when it was last seen.
    protocol::Duration age_of_note{};
    // How a node explains that it did not run.
    protocol::Cause pause = protocol::Cause::stopped;

    // Newest first, as this node tells it when the others, too, have answered.
    [[nodiscard]] std::vector<protocol::Change> changes(Id at = 1) const {
        std::vector<protocol::Account> all;
        all.reserve(accounts_.size());
        for (const auto& [key, account] : accounts_) all.push_back(account);
        return protocol::tell(recorders_.at(at).setup, all);
    }
    [[nodiscard]] protocol::Change newest(Id at = 1) const {
        const auto all = changes(at);
        return all.empty() ? protocol::Change{} : all.front();
    }
    [[nodiscard]] const protocol::Account& newest_account(Id node) const { return recorders_.at(node).newest; }

private:
    struct NodeHistory {
        protocol::Setup setup;
        std::uint64_t life = 0;
        bool has_left = false;
        std::map<protocol::ElectionName, protocol::Account> last;
        std::uint64_t last_seen_ms = 0;
        std::unique_ptr<protocol::Recorder> recorder;
        protocol::Account newest;
    };

    void see(const Host& host, protocol::Time now, protocol::Time due, const protocol::Event& event,
             const protocol::Actions& actions) {
        if (host.setup.is_worker()) return;  // It keeps no history.
        NodeHistory& history = recorders_[host.id().value];
        if (history.life != host.life) begin_life(history, host);
        protocol::Recorder& recorder = *history.recorder;
        if (now > due + 50ms) recorder.see_pause(now, now - due, pause);
        recorder.see(now, event);
        bool has_left = false;
        for (const protocol::Action& action : actions) {
            if (const auto* decision = std::get_if<protocol::Decision>(&action)) recorder.see(now, *decision);
            if (const auto* announce = std::get_if<protocol::Announce>(&action)) recorder.see(now, *announce);
            if (const auto* own = std::get_if<protocol::Publish>(&action)) recorder.see_voters(own->heartbeat.voters);
            has_left |= std::holds_alternative<protocol::Left>(action);
        }
        history.has_left = has_left;
        history.last_seen_ms = time_of_day_ms();
        for (protocol::Account& account : has_left ? recorder.take_last(now) : recorder.take()) {
            account.node = host.id();
            if (account.unix_ms == 0)
                account.unix_ms = time_of_day_ms() - static_cast<std::uint64_t>(account.age / 1ms);
            history.newest = history.last[account.election] = account;
            accounts_[{account.node, account.election, account.previous_term}] = account;
        }
    }

    void begin_life(NodeHistory& history, const Host& host) const {
        protocol::Recorder::Past past;
        if (history.life != 0) {
            past.end = history.has_left ? protocol::Cause::shutdown : end_of_life;
            past.last_seen_ms = history.last_seen_ms - static_cast<std::uint64_t>(age_of_note / 1ms);
        }
        for (const auto& [election, account] : history.last) past.accounts.push_back(account);
        history.life = host.life;
        history.setup = host.setup;
        history.has_left = false;
        history.recorder = std::make_unique<protocol::Recorder>(history.setup, std::move(past));
    }

    [[nodiscard]] std::uint64_t time_of_day_ms() const {
        return static_cast<std::uint64_t>(cluster_.now().time_since_epoch() / 1ms);
    }

    const Cluster& cluster_;
    std::map<Id, NodeHistory> recorders_;
    std::map<std::tuple<protocol::NodeId, protocol::ElectionName, protocol::Term>, protocol::Account> accounts_;
};

}  // namespace bellwether::tests
