#include "tests/support/job_mesh.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <variant>

namespace bellwether::tests {

using namespace std::chrono_literals;
using protocol::SessionEvent;
using protocol::SessionId;

namespace {

constexpr std::chrono::sys_days first_day_of_jobs{std::chrono::year{2026} / 1 / 1};

protocol::ElectionName job_election() { return *protocol::ElectionName::parse("backups"); }

protocol::NodeId job_host_id(int number) { return {static_cast<std::uint16_t>(number)}; }

}  // namespace

JobMesh::JobMesh(int size, std::uint64_t seed) : dice_{seed} {
    protocol::Setup setup{
        .cluster = "jobs", .elections = {{{}, {}}}, .dynamic{.candidate = protocol::Candidacy::session}};
    for (int number = 1; number <= size; ++number) {
        setup.members.push_back({.id = job_host_id(number),
                                 .name = "host" + std::to_string(number),
                                 .priority{static_cast<std::uint16_t>(100 - number)}});
    }
    for (int number = 1; number <= size; ++number) {
        setup.self = job_host_id(number);
        hosts_[number].setup = setup;
        replace_disk(number);
    }
    for (int number = 1; number <= size; ++number) start(number);
    elapse(3s);
}

protocol::jobs::Moment JobMesh::moment(int number) {
    return {now_, first_day_of_jobs + std::chrono::floor<Seconds>(now_.time_since_epoch() + host(number).clock_ahead)};
}

protocol::JobStatus JobMesh::status(int number) {
    const auto all = host(number).daemon->jobs.status(moment(number).time_of_day);
    return all.empty() ? protocol::JobStatus{} : all.front();
}

int JobMesh::starts() const {
    int sum = 0;
    for (const Call& each : calls_) sum += each.starts;
    return sum;
}

// --- Time ---

void JobMesh::after(Duration span, std::function<void()> what) { calendar_.emplace(now_ + span, std::move(what)); }

void JobMesh::in_this_life(int number, Duration span, std::function<void()> what) {
    after(span, [this, number, life = host(number).state.incarnation, then = std::move(what)] {
        if (host(number).daemon && host(number).state.incarnation == life) then();
    });
}

void JobMesh::elapse(Duration span) {
    const protocol::Time end = now_ + span;
    while (!calendar_.empty() && calendar_.begin()->first <= end) {
        const auto next = calendar_.extract(calendar_.begin());
        now_ = next.key();
        next.mapped()();
    }
    now_ = end;
}

void JobMesh::elapse_until(const std::function<bool()>& condition) {
    for (const protocol::Time end = now_ + 1min; !condition(); elapse(100us)) {
        if (now_ >= end) throw std::runtime_error{"waited in vain for a minute"};
    }
}

const std::string& JobMesh::end_of(const Call& awaited) {
    elapse_until([&] { return !awaited.end.empty(); });
    return awaited.end;
}

// --- Daemons ---

void JobMesh::start(int number) {
    Host& one = host(number);
    if (one.daemon) return;
    ++one.state.incarnation.value;
    std::vector<protocol::jobs::Record> records;
    records.reserve(one.records.size());
    for (const auto& [claim, record] : one.records) records.push_back(record);
    one.daemon.emplace(Daemon{{one.setup, one.state, now_}, {one.setup, one.state.incarnation, records, now_}});
    one.wakes_at = protocol::never;
    step(number, protocol::Deadline{});
}

void JobMesh::crash(int number) {
    host(number).daemon.reset();
    for (Call& each : calls_) {
        if (each.host == number && each.end.empty()) each.end = "daemon_died";
    }
}

void JobMesh::replace_disk(int number) {
    crash(number);
    Host& one = host(number);
    one.records.clear();
    one.state = {.incarnation = one.state.incarnation,
                 .membership = protocol::single_list(one.setup.voters()),
                 .largest_promise = one.setup.params.lease,
                 .new_state = true};
}

protocol::Answer JobMesh::command(int number, protocol::Command order) {
    answer_.reset();
    order.id = 1;
    order.election = job_election();
    step(number, order);
    elapse_until([this] { return answer_.has_value(); });
    return *answer_;
}

void JobMesh::step(int number, const protocol::Event& event) {
    if (!host(number).daemon) return;
    if (!host(number).daemon->jobs.take(moment(number), event)) decide(number, event);
    settle(number);
}

void JobMesh::decide(int number, const protocol::Event& event) {
    Daemon& daemon = *host(number).daemon;
    for (const protocol::Action& action : daemon.machine.step(now_, event)) {
        if (!daemon.jobs.take(action)) std::visit([&](const auto& each) { perform(number, each); }, action);
    }
}

void JobMesh::settle(int number) {
    Host& one = host(number);
    while (one.daemon->jobs.next_deadline() <= now_) {
        for (const protocol::jobs::Effect& effect : one.daemon->jobs.step(moment(number))) {
            std::visit([&](const auto& each) { perform(number, each); }, effect);
        }
    }
    const protocol::Time due = std::min(one.daemon->machine.next_deadline(), one.daemon->jobs.next_deadline());
    if (due >= one.wakes_at) return;
    one.wakes_at = due;
    in_this_life(number, std::max(due - now_, Duration{}), [this, number, due] {
        if (host(number).wakes_at != due) return;
        host(number).wakes_at = protocol::never;
        step(number, protocol::Deadline{});
    });
}

void JobMesh::perform(int number, const protocol::Store& store) {
    in_this_life(number, 2ms, [this, number, store] {
        host(number).state = store.record;
        step(number, protocol::Stored{store.write});
    });
}

void JobMesh::perform(int number, const protocol::jobs::Write& write) {
    for (const auto& record : write.changed) {
        const bool is_claim = record.stage == protocol::jobs::Stage::claimed && record.claim.host.node.value == number;
        if (is_claim && on_claim) after({}, [hook = on_claim, number] { hook(number); });
    }
    in_this_life(number, host(number).record_write, [this, number, write] {
        for (const auto& record : write.forgotten) host(number).records.erase(record.claim);
        for (const auto& record : write.changed) host(number).records[record.claim] = record;
        host(number).daemon->jobs.stored();
        settle(number);
    });
}

void JobMesh::perform(int number, const protocol::HideDeadline& hide) {
    in_this_life(number, {}, [this, number, hide] {
        step(number, protocol::Hidden{hide.election, hide.valid_until, protocol::long_ago});
    });
}

// --- The network ---

void JobMesh::perform(int number, const protocol::Publish& publish) {
    protocol::Heartbeat heartbeat = publish.heartbeat;
    if (host(number).is_old) heartbeat.keeps_jobs = false;
    for (const auto& [other, unused] : hosts_) {
        if (other != number) send(number, other, heartbeat);
    }
}

void JobMesh::send(int from, int to, const protocol::Message& message) {
    const auto deliver = [this, from, to, message] {
        if (!host(from).is_cut_off && !host(to).is_cut_off) step(to, protocol::Received{job_host_id(from), message});
    };
    const bool is_of_jobs =
        std::holds_alternative<protocol::JobsRequest>(message) || std::holds_alternative<protocol::JobsReply>(message);
    const Duration late = is_of_jobs ? host(from).records_late : Duration{};
    if (is_of_jobs && dice_.once_in(20)) after(late + dice_.between(10ms, 3s), deliver);
    if (!is_of_jobs || !dice_.once_in(50)) after(late + dice_.between(100us, 900us), deliver);
}

// --- Processes ---

JobMesh::Call& JobMesh::call(int number, Call wish) {
    Call& made = calls_.emplace_back(std::move(wish));
    const SessionId id{calls_.size()};
    made.host = number;
    made.slot = protocol::jobs::Slot::at(moment(number).time_of_day, made.per, {}).begin;
    if (!host(number).daemon) made.end = "daemon_died";
    step(number, SessionEvent{id, protocol::SessionJoin{.election = job_election(), .once{{made.per, made.slot}}}});
    keep_alive(id);
    after(made.wait, [this, id, &made] {
        if (made.starts == 0) hang_up(id, made.pending, {id, protocol::SessionResign{}});
    });
    return made;
}

void JobMesh::keep_alive(SessionId id) {
    const Call& one = calls_.at(id.value - 1);
    if (!one.end.empty()) return;
    step(one.host, SessionEvent{id, protocol::SessionAlive{}});
    after(1s, [this, id] { keep_alive(id); });
}

void JobMesh::hang_up(SessionId id, const std::string& end, const SessionEvent& last_word) {
    Call& one = calls_.at(id.value - 1);
    if (!one.end.empty()) return;
    one.end = end;
    step(one.host, last_word);
}

void JobMesh::perform(int number, const protocol::TellSession& tell) {
    namespace session = protocol::session;
    const SessionId id = tell.session;
    Call& one = calls_.at(id.value - 1);
    const auto say = [&](const SessionEvent& event) {
        in_this_life(number, 1ms, [this, number, event] { step(number, event); });
    };
    if (const auto* pending = std::get_if<session::Pending>(&tell.message)) one.pending = pending->reason;
    if (const auto* refused = std::get_if<session::Refused>(&tell.message)) {
        one.end = refused->reason;
        one.refusal = refused->text;
    }
    if (const auto* revoke = std::get_if<session::Revoke>(&tell.message))
        say({id, protocol::SessionRevoked{revoke->token}});
    if (!std::holds_alternative<session::Granted>(tell.message)) return;
    ++one.starts;
    if (one.dies_at_start) return after({}, [this, id] { hang_up(id, "died", {id, protocol::SessionGone{}}); });
    say({id, protocol::SessionAlive{.has_started = true}});
    after(one.takes, [this, id, &one] {
        hang_up(id, "ran", {id, protocol::SessionResign{.exit_status = one.exit_status}});
    });
}

}  // namespace bellwether::tests
