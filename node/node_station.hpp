// The station of a voter or an observer: its sockets in the mesh, its state, records and history, and its file.
#pragma once

#include <optional>
#include <vector>

#include "node/health/disk_probe.hpp"
#include "node/history/history.hpp"
#include "node/jobs/record_store.hpp"
#include "node/local_api.hpp"
#include "node/mesh/transport.hpp"
#include "node/reload/reload.hpp"
#include "node/self_check.hpp"
#include "node/state/store.hpp"
#include "node/station.hpp"

namespace bellwether::node {

class NodeStation final : public Station {
public:
    // They must outlive the station.
    struct Parts {
        const protocol::Setup& setup;  // Of the start.
        protocol::Core& core;
        RecordStore& records;
        Transport& transport;
        LocalApi& local_api;
        Store& store;
        Reload& reload;
        DiskProbe& disk;
        const SelfCheck& self_check;
        History& history;
    };

    explicit NodeStation(const Parts& parts) : parts_{parts} {}

    void watch_with(Poller& poller) override;
    void receive() override { parts_.transport.receive(); }
    void see_pause(protocol::Time now, protocol::Duration pause) override { parts_.history.see_pause(now, pause); }
    void take_news(Stepper& loop) override;
    [[nodiscard]] bool deliver(Stepper& loop) override;
    void settle(Stepper& loop) override;
    void end_turn(protocol::Time now) override;
    [[nodiscard]] bool will_log(const protocol::RoleChange& change) const override {
        return parts_.history.will_log(change);
    }

    [[nodiscard]] bool see(protocol::Time now, const protocol::Event& event) override {
        return parts_.history.see(now, event);
    }
    void perform(protocol::Time now, const protocol::Core::Effect& effect) override;

    [[nodiscard]] bool reload(std::optional<Asking> asking) override;
    void answer(protocol::Time now, const HistoryAsked& asked) override;
    void answer(protocol::Time now, const WorkersAsked& asked) override;

    [[nodiscard]] protocol::SelfReport report(protocol::Time now) const override;
    void add_to(protocol::Status& status, protocol::Time now) const override;
    void add_connections_to(protocol::Status& status) const override;
    [[nodiscard]] std::vector<protocol::Counter> counters() const override;

private:
    void take_stored(Stepper& loop);
    void take_reload(Stepper& loop);
    void apply(const NewSettings& settings, Stepper& loop);
    [[nodiscard]] std::vector<protocol::ListedWorker> workers(protocol::Time now) const;
    [[nodiscard]] std::vector<protocol::Trouble> troubles(protocol::Time now) const;

    void act(const protocol::Store& store) { parts_.store.begin_write(store.write, store.record); }
    void act(const protocol::Send& send) { parts_.transport.send(send.to, send.message, send.route); }
    void act(const protocol::Publish& publish) { parts_.transport.publish(publish.heartbeat); }
    void act(const protocol::VotersChanged& changed) { new_voters_ = changed.voters; }
    void act(const auto& /*of_the_loop*/) {}

    Parts parts_;
    std::optional<std::vector<protocol::NodeId>> new_voters_;
};

}  // namespace bellwether::node
