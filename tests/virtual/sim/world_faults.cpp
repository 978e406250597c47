// What is done to the mesh, and when it is over.
#include <algorithm>
#include <array>
#include <utility>

#include "tests/virtual/sim/plan_workers.hpp"
#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

bool comes_and_goes(FaultKind kind) {
    return kind == FaultKind::crash_loop || kind == FaultKind::flap || kind == FaultKind::flap_link ||
           kind == FaultKind::flap_node;
}

}  // namespace

void World::begin(const Fault& fault) {
    tell(nobody, "fault " + words(fault));
    inflict(fault);
    if (comes_and_goes(fault.kind)) {
        calendar_.plan(now_ + fault.amount,
                       {.what = Entry::What::fault_ticks, .number = static_cast<std::uint32_t>(fault.index)});
    }
}

void World::tick(const Fault& fault) {
    if (now_ >= fault.end()) return;
    const bool was_on = is_on_[fault.index];
    was_on ? lift(fault) : inflict(fault);
    calendar_.plan(now_ + (was_on ? fault.period - fault.amount : fault.amount),
                   {.what = Entry::What::fault_ticks, .number = static_cast<std::uint32_t>(fault.index)});
}

void World::end(const Fault& fault) {
    if (!is_on_[fault.index]) return;
    lift(fault);
    tell(nobody, "over " + words(fault));
}

void World::inflict(const Fault& fault) {
    is_on_[fault.index] = true;
    switch (fault.kind) {
        case FaultKind::kill:
        case FaultKind::crash_loop:
        case FaultKind::wipe:
        case FaultKind::restore:
        case FaultKind::reconfigure:
        case FaultKind::pause:
        case FaultKind::flap:
        case FaultKind::suspend:
        case FaultKind::clock_stop: return touch_process(fault);
        case FaultKind::cut:
        case FaultKind::cut_both:
        case FaultKind::isolate:
        case FaultKind::split:
        case FaultKind::flap_link:
        case FaultKind::flap_node: return touch_wires(fault, true);
        case FaultKind::slow_link:
            network_.slow_down(fault.a, fault.b, fault.amount);
            return network_.slow_down(fault.b, fault.a, fault.amount);
        case FaultKind::lossy_link:
            network_.lose(fault.a, fault.b, fault.rate);
            return network_.lose(fault.b, fault.a, fault.rate);
        case FaultKind::break_link: return break_connections(fault.a, fault.b);
        case FaultKind::slow_disk:
        case FaultKind::stall_disk:
        case FaultKind::fail_disk: return touch_disk(fault, true);
        case FaultKind::clock_rate:
        case FaultKind::clock_jump: return touch_clock(fault);
        case FaultKind::subscribe: daemon(fault.a).has_subscriber = fault.rate != 0; return;
        case FaultKind::step_down:
        case FaultKind::transfer:
        case FaultKind::drain:
        case FaultKind::undrain:
        case FaultKind::shut_down: return command(fault);
        case FaultKind::fail_check:
        case FaultKind::reprioritise: return touch_settings(fault, true);
        case FaultKind::replay: return replay(fault);
        case FaultKind::refuse: refused_.emplace(fault.a, fault.b); return;
        case FaultKind::revert: {
            Daemon& machine = daemon(fault.a);
            if (machine.machine)
                machine.snapshot.emplace(
                    Snapshot{now_, *machine.machine, machine.disk.content, machine.records, *machine.guards});
            return;
        }
        case FaultKind::new_lease: daemon(fault.a).new_lease = fault.amount; return;
        case FaultKind::new_voters: return touch_voters(fault);
        case FaultKind::time_of_day: daemon(fault.a).time_of_day_off += fault.amount; return;
        case FaultKind::worker_limit: return touch_limit(fault, true);
        case FaultKind::roll: return queue_restart(fault);
        case FaultKind::pause_work:
        case FaultKind::resume_work: return operator_.give(fault);
        case FaultKind::shards:
        case FaultKind::fail_shard: return touch_line(fault, true);
    }
}

void World::lift(const Fault& fault) {
    is_on_[fault.index] = false;
    Daemon& daemon = this->daemon(fault.a == nobody ? NodeId{1} : fault.a);
    switch (fault.kind) {
        case FaultKind::kill:
        case FaultKind::crash_loop:
        case FaultKind::wipe:
        case FaultKind::restore:
        case FaultKind::reconfigure: --daemon.downs; return boot(daemon);
        case FaultKind::pause:
        case FaultKind::flap: return go_on(daemon);
        case FaultKind::clock_stop:
            daemon.clock.run_fast(now_, 0);
            clock_changed(daemon);
            return go_on(daemon);
        case FaultKind::suspend:
            for (const Daemon& other : daemons_) {
                if (other.id() != daemon.id()) break_connections(daemon.id(), other.id());
            }
            return go_on(daemon);
        case FaultKind::cut:
        case FaultKind::cut_both:
        case FaultKind::isolate:
        case FaultKind::split:
        case FaultKind::flap_link:
        case FaultKind::flap_node: return touch_wires(fault, false);
        case FaultKind::slow_link:
            network_.slow_down(fault.a, fault.b, -fault.amount);
            return network_.slow_down(fault.b, fault.a, -fault.amount);
        case FaultKind::lossy_link:
            network_.lose(fault.a, fault.b, -fault.rate);
            return network_.lose(fault.b, fault.a, -fault.rate);
        case FaultKind::slow_disk:
        case FaultKind::stall_disk:
        case FaultKind::fail_disk: return touch_disk(fault, false);
        case FaultKind::subscribe: daemon.has_subscriber = fault.rate == 0; return;
        case FaultKind::refuse: refused_.erase({fault.a, fault.b}); return;
        case FaultKind::revert: return revert(daemon);
        case FaultKind::fail_check:
        case FaultKind::reprioritise: return touch_settings(fault, false);
        case FaultKind::time_of_day: daemon.time_of_day_off -= fault.amount; return;
        case FaultKind::worker_limit: return touch_limit(fault, false);
        case FaultKind::shards:
        case FaultKind::fail_shard: return touch_line(fault, false);
        case FaultKind::shut_down:
            end_process(daemon, true);  // Whoever waits for it loses patience.
            return boot(daemon);
        case FaultKind::break_link:
        case FaultKind::new_voters:
        case FaultKind::clock_rate:
        case FaultKind::clock_jump:
        case FaultKind::step_down:
        case FaultKind::transfer:
        case FaultKind::drain:
        case FaultKind::undrain:
        case FaultKind::new_lease:
        case FaultKind::roll:
        case FaultKind::pause_work:
        case FaultKind::resume_work:
        case FaultKind::replay: return;
    }
}

// --- Wires ---

void World::cut(const Fault& fault, NodeId from, NodeId to, bool cut) {
    for (const Channel channel : both_channels) {
        if (!(channel == Channel::heartbeats ? fault.heartbeats : fault.votes)) continue;
        if (cut) {
            network_.cut(from, to, channel, fault.holds);
        } else {
            network_.mend(now_, from, to, channel);
        }
    }
}

void World::touch_wires(const Fault& fault, bool is_cut) {
    const auto is_meant = [&](NodeId from, NodeId to) {
        switch (fault.kind) {
            case FaultKind::cut: return from == fault.a && to == fault.b;
            case FaultKind::cut_both:
            case FaultKind::flap_link: return (from == fault.a && to == fault.b) || (from == fault.b && to == fault.a);
            case FaultKind::split: return (((fault.mask >> from.value) ^ (fault.mask >> to.value)) & 1U) != 0;
            default: return from == fault.a || to == fault.a;
        }
    };
    for (const Daemon& from : daemons_) {
        for (const Daemon& to : daemons_) {
            if (from.id() != to.id() && is_meant(from.id(), to.id())) {
                cut(fault, from.id(), to.id(), is_cut);
            }
        }
    }
}

void World::break_connections(NodeId one, NodeId other) {
    reconnect(daemon(one), daemon(other), dice_);
    for (const auto& [from, at] : {std::pair{one, other}, std::pair{other, one}}) {
        if (plan_.is_worker(from)) continue;  // Here a voter misses a worker only by its heartbeats.
        calendar_.plan(now_ + 200us, {.what = Entry::What::link_down, .from = from, .at = at, .life = daemon(at).life});
    }
}

// Frames of the past come again, on the connection they came on or to somebody else.
void World::replay(const Fault& fault) {
    if (remembered_.empty()) return;
    for (std::int64_t i = 0; i < fault.rate; ++i) {
        const Remembered& past = dice_.one_of(remembered_);
        if (past.from == fault.a || plan_.is_worker(past.to) != plan_.is_worker(fault.a)) continue;
        frames_.hold(past.frame);
        calendar_.plan(now_ + dice_.between(Duration{}, fault.lasts), {.what = Entry::What::replay,
                                                                       .from = past.from,
                                                                       .at = fault.a,
                                                                       .number = past.frame,
                                                                       .votes = !past.is_heartbeat});
    }
}

// --- Processes, disks, clocks ---

void World::touch_process(const Fault& fault) {
    Daemon& daemon = this->daemon(fault.a);
    if (fault.kind == FaultKind::pause || fault.kind == FaultKind::flap || fault.kind == FaultKind::suspend ||
        fault.kind == FaultKind::clock_stop) {
        stand_still(daemon);
        if (fault.kind == FaultKind::clock_stop) {
            daemon.clock.run_fast(now_, -1'000'000);
            clock_changed(daemon);
        }
        return;
    }
    ++daemon.downs;
    end_process(daemon, !fault.power);
    if (fault.kind == FaultKind::wipe) {
        wipe(daemon);
    } else if (fault.kind == FaultKind::restore) {
        restore(daemon);
    } else if (fault.kind == FaultKind::reconfigure) {
        reconfigure(daemon, fault.rate);
    }
}

// Its file has other numbers when it starts again.
void World::reconfigure(Daemon& daemon, std::int64_t what) {
    Random dice{static_cast<std::uint64_t>(what)};
    Params& params = daemon.setup.params;
    params.lease = std::max(4 * params.heartbeat, dice.between(200ms, 600ms));
    const Duration least = std::max(params.heartbeat, plan_.least_timeout());
    params.campaign_timeout = std::clamp(dice.between(20ms, 120ms), least, params.lease);
    for (Member& member : daemon.setup.members) {
        if (member.id == daemon.id() && member.priority.value > 0) {
            member.priority = {static_cast<std::uint16_t>(dice.between(1, 50))};
        }
    }
}

void World::touch_disk(const Fault& fault, bool on) {
    Daemon& daemon = this->daemon(fault.a);
    SimulatedDisk& disk = daemon.disk;
    if (fault.kind == FaultKind::slow_disk) {
        disk.slower += on ? fault.amount : -fault.amount;
        if (!on && disk.writing) begin_write(daemon);  // What is under way need not take as long any more.
    } else if (fault.kind == FaultKind::fail_disk) {
        disk.fails = on;
        if (!on) boot(daemon);
    } else if (on) {
        ++disk.stalls;
    } else if (--disk.stalls == 0 && std::exchange(disk.done_in_stall, false)) {
        written(daemon);
    }
}

void World::touch_clock(const Fault& fault) {
    Daemon& daemon = this->daemon(fault.a);
    if (fault.kind == FaultKind::clock_rate) {
        daemon.clock.run_fast(now_, fault.rate);
    } else {
        daemon.clock.jump(now_, fault.amount);
    }
    clock_changed(daemon);
    take_in(daemon, Deadline{});
}

// --- People ---

void World::command(const Fault& fault) {
    Command command;
    command.id = ++last_command_;
    command.target = fault.b;
    command.hold = fault.amount;
    if (plan_.is_worker(fault.a) && !plan_.options.story) command.election = service_election();
    switch (fault.kind) {
        case FaultKind::step_down: command.kind = CommandKind::stepdown; break;
        case FaultKind::transfer: command.kind = CommandKind::transfer; break;
        case FaultKind::drain: command.kind = CommandKind::drain; break;
        case FaultKind::undrain: command.kind = CommandKind::undrain; break;
        default: command.kind = CommandKind::shutdown; break;
    }
    // Beside locks, a stop also waits for them, so that faults strike those waits.
    constexpr std::array stops{StopKind::at_once, StopKind::signal, StopKind::restart};
    if (plan_.has_lock_takers) command.stop = stops.at(fault.index % stops.size());
    take_in(daemon(fault.a), command);
}

// A daemon that restarts meanwhile begins with what it had at first.
void World::touch_settings(const Fault& fault, bool begins) {
    Daemon& daemon = this->daemon(fault.a);
    if (fault.kind == FaultKind::fail_check) {
        return take_in(daemon, Checked{{.health = begins ? Health::fails : Health::passes, .text = {}}});
    }
    Changed changed{daemon.setup};
    for (Member& member : changed.setup.members) {
        if (begins && member.id == fault.a) member.priority = {static_cast<std::uint16_t>(fault.rate)};
    }
    take_in(daemon, changed);
}

// An observer has to start again to become a voter.
void World::touch_voters(const Fault& fault) {
    Daemon& daemon = this->daemon(fault.a);
    std::vector<Member> members;
    for (const NodePlan& node : plan_.nodes) {
        const Member* known = daemon.setup.find(node.setup.self);
        Member member = known != nullptr ? *known : node.setup.own();
        member.voter = ((fault.mask >> member.id.value) & 1U) != 0;
        if (known != nullptr || member.voter) members.push_back(member);
    }
    daemon.setup.members = std::move(members);
    daemon.setup.established = daemon.setup.first_boot != FirstBoot::all;
    if (!daemon.machine) return;
    if (daemon.is_voter || !daemon.setup.own().voter) return take_in(daemon, Changed{daemon.setup});
    end_process(daemon, true);
    boot(daemon);
}

}  // namespace bellwether::sim
