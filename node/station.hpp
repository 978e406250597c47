// The side of a daemon that faces the other hosts and the disk. A node of the mesh has one kind (`node_station`), and a
// worker another (`workers/worker_station`). The loop, the core and the local interfaces are the same for both.
#pragma once

#include <optional>
#include <vector>

#include "node/config/health_check.hpp"
#include "node/local_news.hpp"
#include "node/os/poller.hpp"
#include "protocol/core/core.hpp"

namespace bellwether::node {

// The loop, as a station sees it.
class Stepper {
public:
    [[nodiscard]] virtual protocol::jobs::Moment moment() const = 0;  // Of this turn.
    virtual void step(const protocol::Event& event) = 0;
    virtual void perform_all(const protocol::Core::Effects& effects) = 0;
    // Gives new settings to the core and to all that depends on them.
    virtual void change(protocol::Setup setup, const HealthCheck& check) = 0;

protected:
    ~Stepper() = default;
};

// Used from the loop's thread only.
class Station {
public:
    Station() = default;
    virtual ~Station() = default;
    Station(const Station&) = delete;
    Station& operator=(const Station&) = delete;

    virtual void watch_with(Poller& poller) = 0;

    // One turn of the loop calls these, in this order. It reads the clock after the first.
    virtual void receive() = 0;
    virtual void see_pause(protocol::Time /*now*/, protocol::Duration /*pause*/) {}
    virtual void take_news(Stepper& loop) = 0;  // Of its own threads.
    [[nodiscard]] virtual bool deliver(Stepper& loop) = 0;  // Returns whether a socket has more to read.
    virtual void settle(Stepper& loop) = 0;  // Does what cannot be done in the middle of a step.
    virtual void end_turn(protocol::Time /*now*/) {}
    // Whether end_turn() will log this leader, so that no other sentence needs to.
    [[nodiscard]] virtual bool will_log(const protocol::RoleChange& /*change*/) const { return false; }

    // Before each step. Returns whether the event is for the station alone.
    [[nodiscard]] virtual bool see(protocol::Time now, const protocol::Event& event) = 0;
    // Is shown each effect of a step, and performs those that concern other hosts or the disk.
    virtual void perform(protocol::Time now, const protocol::Core::Effect& effect) = 0;

    // Reads the file again. Returns false if too many clients wait for that already.
    [[nodiscard]] virtual bool reload(std::optional<Asking> asking) = 0;
    virtual void answer(protocol::Time now, const HistoryAsked& asked) = 0;
    virtual void answer(protocol::Time now, const WorkersAsked& asked) = 0;

    [[nodiscard]] virtual protocol::SelfReport report(protocol::Time now) const = 0;
    virtual void add_to(protocol::Status& status, protocol::Time now) const = 0;
    virtual void add_connections_to(protocol::Status& status) const = 0;  // The cheap part of add_to().
    [[nodiscard]] virtual std::vector<protocol::Counter> counters() const = 0;
};

}  // namespace bellwether::node
