// Processes that begin, stand still and end, and what their disks keep of it.
#include <algorithm>
#include <utility>

#include "tests/virtual/explore/inspector.hpp"
#include "tests/virtual/sim/world.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

Term ceiling_of(const Durable& record) {
    Term ceiling = record.floor;
    for (const ElectionRecord& election : record.elections) ceiling = std::max(ceiling, election.term);
    return ceiling;
}

}  // namespace

// What it says of the lease has changed since the last life.
void World::read_file(Daemon& daemon) {
    if (daemon.new_lease) daemon.setup.params.lease = *std::exchange(daemon.new_lease, std::nullopt);
}

// The lock is taken, and the new incarnation is written before a word is said.
void World::boot(Daemon& daemon) {
    if (daemon.machine || daemon.booting || !daemon.may_run()) return;
    tell(nobody, "start " + std::to_string(daemon.id().value));
    ++daemon.life;
    daemon.booting = true;
    read_file(daemon);
    daemon.started = daemon.clock.at(now_);
    const auto time_of_day =
        static_cast<std::uint64_t>((time_of_day_then + now_.time_since_epoch() + daemon.time_of_day_off) / 1us);
    daemon.incarnation =
        next_incarnation(daemon.disk.content.incarnation, time_of_day, daemon.dice.below(std::uint64_t{1} << 32U));
    const Duration latency = daemon.disk.latency + daemon.dice.between(Duration{}, 5ms);
    calendar_.plan(now_ + latency, {.what = Entry::What::boot, .at = daemon.id(), .life = daemon.life});
}

void World::start_node(Daemon& daemon) {
    read_limit(daemon);
    Durable& disk = daemon.disk.content;
    const bool was_no_voter = disk.membership.lists.empty();
    if (daemon.setup.own().voter && (was_no_voter || !is_agreed(disk.membership, disk.new_state, disk.floor))) {
        disk.membership = single_list(daemon.setup.voters());
        disk.new_state = true;
    }
    daemon.is_voter = daemon.setup.own().voter || disk.membership.has(daemon.id());
    daemon.disk.content.incarnation = daemon.incarnation;
    daemon.disk.content.largest_promise = std::max(daemon.disk.content.largest_promise, daemon.setup.params.lease);
    invariants_.is_on_disk(daemon.id(), daemon.disk.content);
    daemon.machine.emplace(daemon.setup, Core::Disk{daemon.disk.content, daemon.records.read()}, daemon.started);
}

// What was under way between them is lost. Nodes subscribe to each other as soon as they are connected again.
void World::reconnect(const Daemon& one, const Daemon& other, Random& dice) {
    const Duration usual = plan_.wires.reconnection;
    const bool are_nodes = !one.is_worker() && !other.is_worker();
    const Duration most = are_nodes ? usual : plan_.wires.reconnection_of_workers.value_or(usual);
    const Duration after = is_quiet_ ? Duration{2ms} : dice.between(Duration{}, most);
    network_.break_connections(now_, one.id(), other.id(), after);
    if (!are_nodes) return;
    for (const NodeId id : {one.id(), other.id()}) {
        calendar_.plan(now_ + after, {.what = Entry::What::subscribed, .at = id});
    }
}

void World::booted(Daemon& daemon) {
    daemon.booting = false;
    daemon.is_worker() ? start_worker(daemon) : start_node(daemon);
    daemon.voters = Inspector::voters(Inspector::elections_of(*daemon.machine));
    daemon.guards.emplace(daemon.setup, daemon.is_worker() ? Durable{} : daemon.disk.content, daemon.started);
    daemon.past_lists.clear();
    for (const Daemon& other : daemons_) {
        if (other.id() != daemon.id()) reconnect(daemon, other, daemon.dice);
    }
    if (daemon.stands_still()) {
        daemon.deadline = end_of_time;
    } else {
        step(daemon, Deadline{});
    }
}

void World::end_process(Daemon& daemon, bool is_noticed) {
    if (!daemon.machine && !daemon.booting) return;
    tell(nobody, std::to_string(daemon.id().value) + " ends");
    ++daemon.life;
    daemon.booting = false;
    daemon.dying = false;
    SimulatedDisk& disk = daemon.disk;
    if (disk.writing && daemon.dice.once_in(2)) {
        disk.content = std::move(disk.writing->record);
        invariants_.is_on_disk(daemon.id(), disk.content);
        progress_.is_on_disk(now_, disk.content);
        service_.is_on_disk(now_, disk.content);
    }
    if (daemon.records.writing && daemon.dice.once_in(2)) slots_.is_on_disk(daemon.id(), daemon.records.finish());
    daemon.records.writing.reset();
    disk.writing.reset();
    disk.waiting.reset();
    disk.done_in_stall = false;
    if (!daemon.machine) return;
    processes_.daemon_ended(daemon);
    operator_.daemon_ended(daemon);
    daemon.machine.reset();
    daemon.deadline = end_of_time;
    daemon.shown.clear();
    daemon.hidden.clear();
    for (const Queued& queued : std::exchange(daemon.queue, {})) {
        if (queued.heartbeat) frames_.drop(*queued.heartbeat);
        if (queued.letter) frames_.drop(*queued.letter);
    }
    daemon.ceilings.clear();
    daemon.publisher = {};
    daemon.subscriptions.clear();
    invariants_.died(now_, daemon.instance());
    progress_.died(now_, daemon.instance());
    service_.died(now_, daemon.instance());
    for (const Daemon& other : daemons_) {
        if (other.id() == daemon.id()) continue;
        network_.break_connections(now_, daemon.id(), other.id(), Duration{});
        if (is_noticed && !daemon.is_worker()) {
            calendar_.plan(now_ + 200us,
                           {.what = Entry::What::link_down, .from = daemon.id(), .at = other.id(), .life = other.life});
        }
    }
}

// --- Disks ---

void World::begin_write(Daemon& daemon) {
    SimulatedDisk& disk = daemon.disk;
    Duration takes = disk.latency + disk.slower;
    takes += daemon.dice.between(Duration{}, takes / 2);
    calendar_.plan(now_ + takes,
                   {.what = Entry::What::written, .at = daemon.id(), .number = ++disk.writes, .life = daemon.life});
}

void World::written(Daemon& daemon) {
    SimulatedDisk& disk = daemon.disk;
    if (!disk.writing) return;
    if (disk.stalls > 0) {
        disk.done_in_stall = true;
        return;
    }
    const Stored done{disk.writing->write};
    disk.content = std::move(disk.writing->record);
    disk.writing = std::exchange(disk.waiting, std::nullopt);
    invariants_.is_on_disk(daemon.id(), disk.content);
    progress_.is_on_disk(now_, disk.content);
    service_.is_on_disk(now_, disk.content);
    back_up(daemon);
    if (disk.writing) {
        begin_write(daemon);
    }
    take_in(daemon, done);
}

void World::write_records(Daemon& daemon, const jobs::Write& write) {
    daemon.records.writing = write;
    const Duration takes = daemon.disk.latency + daemon.disk.slower;
    const TrueTime ends = now_ + daemon.dice.between(takes, 2 * takes);
    if (!is_quiet_ && daemon.disk.slower > Duration{}) slowed_records_end_ = std::max(slowed_records_end_, ends);
    calendar_.plan(ends, {.what = Entry::What::recorded, .at = daemon.id(), .life = daemon.life});
}

void World::recorded(Daemon& daemon) {
    if (!daemon.records.writing) return;
    if (daemon.disk.stalls > 0 || daemon.stands_still()) {
        return calendar_.plan(now_ + 20ms, {.what = Entry::What::recorded, .at = daemon.id(), .life = daemon.life});
    }
    slots_.is_on_disk(daemon.id(), daemon.records.finish());
    digest_.begin_step(now_, daemon.id(), Stored{});
    perform(daemon, Deadline{}, daemon.machine->records_stored(daemon.moment(now_)));
}

// protocol.md, "The proof assumes": with this one, fewer voters than a quorum of any list have new state. Beside a
// node that stays disturbed, two new voters could lack their intact majority for good, and so could a leader.
bool World::may_lose_disk(const Daemon& daemon) const {
    const auto is_other_new = [&](const Daemon& other) {
        return other.id() != daemon.id() && other.setup.own().voter && other.disk.content.new_state;
    };
    const auto others = static_cast<std::size_t>(std::ranges::count_if(daemons_, is_other_new));
    const auto stays_below_quorum = [&](const Daemon& node) {
        const auto& lists = node.disk.content.membership.lists;
        const std::size_t voters = node.setup.voters().size();
        return node.is_worker() ||
               others + 1 < majority_of(lists.empty() ? voters : std::min(voters, lists.front().size()));
    };
    const bool do_all_return = plan_.expectation.knowing.size() >= plan_.nodes.size();
    return others == 0 || (do_all_return && std::ranges::all_of(daemons_, stays_below_quorum));
}

void World::wipe(Daemon& daemon) {
    const auto& lists = daemon.disk.content.membership.lists;
    const bool is_only_voter = plan_.voters().size() < 2 || (!lists.empty() && lists.front().size() < 2);
    if ((!may_lose_disk(daemon) && !plan_.replaces_disks_at_will) || is_only_voter) return;
    if (daemon.disk.content.membership.has(daemon.id()) && !daemon.setup.own().voter)
        return;  // It would come back as none, though it is still counted.
    read_file(daemon);
    tell(nobody, "the disk of " + std::to_string(daemon.id().value) + " is empty");
    Durable empty;
    empty.membership = single_list(daemon.setup.voters());
    empty.largest_promise = daemon.setup.params.lease;
    empty.new_state = true;
    daemon.disk.content = std::move(empty);
    daemon.records = {};
    invariants_.disk_replaced(daemon.id());
}

void World::back_up(Daemon& daemon) const {
    constexpr std::uint32_t most_backups = 32;
    if (!keeps_backups_) return;
    auto& backups = daemon.disk.backups;
    if (backups.size() < most_backups) {
        backups.push_back(daemon.disk.content);
    } else {
        backups[daemon.disk.writes % most_backups] = daemon.disk.content;
    }
}

// Only where every other voter has heard how far this one had come, and remembers it; and where it promised nothing
// longer since, nor voted without a new ceiling: docs/internals/protocol.md, "What is not covered".
void World::restore(Daemon& daemon) {
    SimulatedDisk& disk = daemon.disk;
    if (disk.backups.empty()) return;
    const Term ceiling = ceiling_of(disk.content);
    const bool is_known = std::ranges::all_of(daemons_, [&](Daemon& other) {
        return other.id() == daemon.id() || !other.setup.own().voter ||
               (other.machine && other.ceilings[daemon.id()] >= ceiling && !other.disk.content.new_state);
    });
    const Durable& past = daemon.dice.one_of(disk.backups);
    if (!is_known || past.largest_promise < disk.content.largest_promise || ceiling_of(past) == ceiling) return;
    tell(nobody, "the disk of " + std::to_string(daemon.id().value) + " is as it was some time ago");
    disk.content = past;
    invariants_.disk_replaced(daemon.id());
}

// A virtual machine goes back to its snapshot: the same life goes on from there, with its clock of then.
void World::revert(Daemon& daemon) {
    if (!daemon.snapshot || !daemon.machine) return;
    tell(nobody, std::to_string(daemon.id().value) + " goes back to its snapshot");
    const Snapshot snapshot = *std::exchange(daemon.snapshot, std::nullopt);
    daemon.machine.emplace(snapshot.memory);
    daemon.guards = snapshot.guards;
    daemon.disk.content = snapshot.disk;
    daemon.records = snapshot.records;
    daemon.publisher = {};
    if (snapshot.records.writing) write_records(daemon, *snapshot.records.writing);
    daemon.disk.writing.reset();
    daemon.disk.waiting.reset();
    daemon.clock.jump(now_, snapshot.taken - now_);
    clock_changed(daemon);
    const Instance last = daemon.instance();
    daemon.incarnation = snapshot.disk.incarnation;
    if (daemon.instance() != last) {  // It has restarted since.
        invariants_.died(now_, last);
        progress_.died(now_, last);
    }
    invariants_.went_back(daemon.instance());
    invariants_.disk_replaced(daemon.id());  // It may know less than it did.
    for (const Daemon& other : daemons_) {
        if (other.id() != daemon.id()) break_connections(daemon.id(), other.id());
    }
    daemon.deadline = daemon.clock.when(daemon.machine->next_deadline());
}

// --- Standing still ---

void World::stand_still(Daemon& daemon) {
    processes_.daemon_stood_still(daemon);
    ++daemon.pauses;
    daemon.deadline = end_of_time;
}

// What has waited is heard before its time is judged, all at one moment.
void World::go_on(Daemon& daemon) {
    if (--daemon.pauses > 0 || !daemon.machine) return;
    const std::uint32_t life = daemon.life;
    std::deque<Queued> queue = std::exchange(daemon.queue, {});
    for (const Queued& queued : queue) {
        const bool is_frame = queued.heartbeat || queued.letter;
        if (daemon.machine && daemon.life == life) {
            if (is_frame) {
                hear(daemon, queued.from, queued.heartbeat ? *queued.heartbeat : *queued.letter,
                     queued.heartbeat.has_value());
            } else {
                step(daemon, queued.event);
            }
        }
        if (queued.heartbeat) frames_.drop(*queued.heartbeat);
        if (queued.letter) frames_.drop(*queued.letter);
    }
    if (daemon.machine && daemon.life == life && daemon.deadline == end_of_time) {
        step(daemon, Deadline{});
    }
}

}  // namespace bellwether::sim
