#include "protocol/jobs/jobs.hpp"

#include <algorithm>
#include <utility>

#include "protocol/base/params.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/jobs/pauses.hpp"
#include "protocol/wire/codec.hpp"

namespace bellwether::protocol::jobs {

namespace {

constexpr Duration forget_every = std::chrono::minutes{1};

Declared declared_in(const Setup& setup) {
    Declared declared;
    for (const auto& [election, settings] : setup.elections) {
        if (settings.overdue_after > Duration{}) declared.emplace(election, settings.overdue_after);
    }
    return declared;
}

// 7.16. A process that does not say how long it waits may give up soon.
Duration patience_of(const session::Once& once) {
    using std::chrono::milliseconds;
    if (once.again || once.makes_up) return {};
    return std::min<milliseconds>({2s, milliseconds{once.per} / 4, once.wait.value_or(1s) / 2});
}

// A call starts its job before it gives up, and a frequent job goes on. Unless the call is apart, the restart may wait
// for work that waits for this call. The default wait of `run` and of the packages is a minute (11.21).
Duration patience_at_restart(const session::Once& once, bool is_apart) {
    const std::chrono::milliseconds longest = is_apart ? std::max<Seconds>(once.per, 1min) : 1min;
    return std::min(once.wait.value_or(1min), longest) * 3 / 4;
}

}  // namespace

Jobs::Jobs(Setup setup, Incarnation incarnation, const std::vector<Record>& on_disk, Time now)
    : setup_{std::move(setup)},
      self_{setup_.self, incarnation},
      now_{.steady = now},
      declared_{declared_in(setup_)},
      ledger_{on_disk, now},
      exchange_{self_, setup_.is_worker()},
      desk_{self_} {
    if (setup_.is_worker()) own_.voters = setup_.voters();
}

// --- Events ---

bool Jobs::take(Moment now, const Event& event, const DaemonStop& stop) {
    now_ = now;
    if (const auto* received = std::get_if<Received>(&event)) return hear(*received);
    if (const auto* news = std::get_if<SessionEvent>(&event)) return hear(*news, stop);
    if (const auto* command = std::get_if<Command>(&event); command != nullptr && command->kind >= CommandKind::pause) {
        take_order(*command);
        return true;
    }
    if (const auto* changed = std::get_if<Changed>(&event)) {
        setup_ = changed->setup;
        declared_ = declared_in(setup_);
        due_ = forget_at_ = long_ago;
    }
    return false;
}

bool Jobs::hear(const Received& received) {
    if (sender_of(received.message) != received.from) return false;  // The state machine counts it.
    const auto* request = std::get_if<JobsRequest>(&received.message);
    if (received.from == worker_id && setup_.find(worker_id) == nullptr) {
        if (request == nullptr) return false;
        const std::uint64_t before = ledger_.position();
        if (setup_.max_workers != 0) desk_.hear(*request, received.route, ledger_, now_);
        if (ledger_.position() != before) exchange_.spread(ledger_.position());  // The worker may miss a voter.
    } else if (request != nullptr) {
        exchange_.hear(*request, received.route, ledger_, now_.steady);
    } else if (const auto* reply = std::get_if<JobsReply>(&received.message)) {
        exchange_.hear(*reply, ledger_, now_.steady);
    } else {
        const auto* answer = std::get_if<WorkerAnswer>(&received.message);
        const auto* heartbeat = answer != nullptr ? &answer->heartbeat : std::get_if<Heartbeat>(&received.message);
        const bool is_of_this_mesh = heartbeat != nullptr && !are_different_meshes(heartbeat->mesh, own_.mesh);
        if (is_of_this_mesh && exchange_.hear(*heartbeat, now_.steady)) wake();
        if (is_of_this_mesh && answer != nullptr) hear_of_runs(*heartbeat);
        return false;
    }
    wake();
    return true;
}

bool Jobs::hear(const SessionEvent& event, const DaemonStop& stop) {
    if (const auto* wish = std::get_if<SessionJoin>(&event.news)) {
        if (wish->once) join(event.session, *wish);
        return wish->once.has_value();
    }
    Call* call = find(event.session);
    if (call == nullptr) return false;
    if (const auto* alive = std::get_if<SessionAlive>(&event.news)) {
        call->condition = alive->condition.value_or(call->condition);
        if (alive->has_started) advance(*call, Stage::started);
    } else if (const auto* revoked = std::get_if<SessionRevoked>(&event.news)) {
        if (!call->is_granted) return true;  // It cannot give back what it was not given.
        if (revoked->token != call->lease->token) return false;
        if (revoked->is_unused) take_back_grant(*call);
        if (call->is_granted) interrupt(*call);
    } else if (const auto* resign = std::get_if<SessionResign>(&event.news)) {
        if (resign->is_unused) take_back_grant(*call);
        if (call->is_granted && resign->failure == session::Failure::out_of_memory) {
            call->claim->record.details.reason = killed_for_memory;
        } else if (call->is_granted && resign->failure == session::Failure::stuck) {
            call->claim->record.details.reason = stopped_as_stuck;
        }
        // At a reboot the job or its database is told to stop too, so the job may return half done (19.21).
        const bool is_in_doubt = stop.has_begun() && call->is_granted && resign->exit_status == 0;
        if (is_in_doubt) call->claim->record.details.reason = returned_at_stop;
        const bool has_ended = resign->exit_status && !is_in_doubt;
        advance(*call, has_ended ? Stage::ended : Stage::interrupted, resign->exit_status.value_or(0));
        end(*call);
    } else {
        end(*call);
    }
    return false;
}

// With priority 0 the session waits and does not lead.
void Jobs::join(SessionId id, SessionJoin wish) {
    const session::Once& once = *wish.once;
    Call& call = calls_[id];
    call = {.id = id,
            .election = wish.election,
            .slot = Slot::at(once.time.value_or(now_.time_of_day), once.per, once.utc_offset.value_or(Seconds{})),
            .priority = wish.priority.value_or(Priority{max_priority}),
            .called_at = now_.steady,
            .yields_until = now_.steady + patience_at_restart(once, wish.is_apart),
            .has_default_wait = once.has_default_wait,
            .is_apart = wish.is_apart,
            .command = once.command,
            .condition = wish.condition,
            .is_again = once.again || once.makes_up,
            .why = {"not_leading", "the call has ended before its turn"}};
    if (once.makes_up) {
        call.make_up = {once.time.value_or(now_.time_of_day), once.time_form,
                        once.again ? Doubt::accepts : Doubt::refuses};
    }
    const std::string obstacle = once.obstacle;
    wish.priority = Priority{};
    call.patience = wish.patience = patience_of(once);
    if (setup_.is_worker() && calls_.size() <= max_calls) follow(call.election);  // Or it would drop that of a call.
    // A worker reads the pauses anew for each call. If the only voter with a pause has lost it, no resume can end that
    // pause, and the worker would obey its own copy for ever (24.5).
    if (setup_.is_worker() && ledger_.drop_open_pauses(call.election)) exchange_.read_anew(call.election);
    emit(SessionEvent{id, std::move(wish)});
    if (calls_.size() > max_calls) {
        refuse(call, {"limit", "this node has " + text(max_calls) + " calls of scheduled jobs, as many as it may"});
    } else if (ledger_.size() >= max_records) {
        refuse(call, {"limit", "this node has " + text(max_records) + " records of scheduled jobs, as many as it may"});
    } else if (!obstacle.empty()) {
        refuse(call, {"unable", obstacle, true});
    }
}

void Jobs::stored(Moment now) {
    now_ = now;
    ledger_.end_write();
    wake();
}

// --- Actions ---

bool Jobs::take(const Action& action) {
    if (setup_.is_worker() && take_on_worker(action)) return true;
    if (const auto* tell = std::get_if<TellSession>(&action)) {
        if (Call* call = find(tell->session)) return hold_back(*call, tell->message);
        const Records pauses = tell->paused ? open_pauses(ledger_, *tell->paused) : Records{};
        if (!pauses.empty()) emit(TellSession{tell->session, session::Pending{"paused", pause_text(*pauses.front())}});
        return !pauses.empty();
    }
    if (const auto* kill = std::get_if<KillHeld>(&action)) {
        const Call* call = find(kill->session);
        return call != nullptr && !call->is_granted;  // Its processes only wait.
    }
    if (const auto* over = std::get_if<SessionOver>(&action)) {
        if (Call* call = find(over->session)) end(*call);
        calls_.erase(over->session);
    } else if (const auto* own = std::get_if<Publish>(&action)) {
        hear_own(own->heartbeat);
    } else if (const auto* decision = std::get_if<Decision>(&action)) {
        if (decision->rule == Rule::stands_aside) stands_aside_ = true;
        if (decision->rule == Rule::stands_aside_no_more) stands_aside_ = false;
    } else if (const auto* announce = std::get_if<Announce>(&action)) {
        const Announcement& said = announce->announcement;
        // The end of a run is sent only to the nodes that its host hears.
        const auto before = leading_.find(said.election);
        if (before != leading_.end() && (said.leader_id == nobody || said.token != before->second) &&
            !ledger_.of(said.election).empty()) {
            last_run_left_at_ = now_.steady;
            exchange_.refresh(now_.steady);
            wake();
        }
        if (said.leader_id == nobody) {
            leading_.erase(said.election);
        } else if (std::exchange(leading_[said.election], said.token) != said.token) {
            end_retirement(said.election);
        }
    }
    return false;
}

// 19.8 and 19.9. What other nodes knew before the quarantine was over, or before this list, is not enough.
void Jobs::hear_own(const Heartbeat& heartbeat) {
    if (heartbeat.membership.generation != own_.list.generation || heartbeat.quarantine != own_.is_in_quarantine) {
        exchange_.copy_anew(heartbeat.quarantine ? never : now_.steady);
        wake();
    }
    if (heartbeat.membership.generation != own_.list.generation) list_taken_at_ = now_.steady;
    own_ = {.voters = heartbeat.voters,
            .list = heartbeat.membership,
            .mesh = heartbeat.mesh,
            .has_new_state = heartbeat.new_state,
            .is_in_quarantine = heartbeat.quarantine,
            .is_unfit = heartbeat.unfit,
            .is_drained = heartbeat.draining};
    desk_.go_by(own_.list, own_.voters.size());
}

bool Jobs::hold_back(Call& call, const session::FromNode& message) {
    if (const auto* refused = std::get_if<session::Refused>(&message)) {
        if (!call.is_over) call.why = {refused->reason, refused->text};
        end(call);
        return false;
    }
    if (call.is_over) return true;
    if (const auto* joined = std::get_if<session::Joined>(&message)) {
        session::Joined with_slot = *joined;
        with_slot.slot = call.slot.begin;
        with_slot.again = call.make_up && call.make_up->doubt == Doubt::accepts;
        call.has_joined = true;
        emit(TellSession{call.id, with_slot});
    } else if (const auto* granted = std::get_if<session::Granted>(&message)) {
        if (call.is_granted) {
            interrupt(call);  // A call is granted once.
            return true;
        }
        call.lease = *granted;
        if (setup_.is_worker()) call.news_at = now_.steady;
    } else if (const auto* extended = std::get_if<session::Extended>(&message); extended != nullptr && call.lease) {
        call.lease = session::Granted{extended->token, extended->valid_until, extended->clock};
    } else if (std::holds_alternative<session::Revoke>(message) && !call.is_granted) {
        give_back(call);
    }
    if (!call.is_granted) wake();
    return !call.is_granted;
}

// --- Effects ---

std::vector<Effect> Jobs::step(Moment now, const DaemonStop& stop) {
    now_ = now;
    if (forget_at_ <= now.steady) {
        forget_at_ = now.steady + forget_every;
        ledger_.forget(now, declared_);
        if (!setup_.is_worker()) declare_jobs();
        for (const auto& [election, token] : leading_) end_retirement(election);  // The mark may have come later.
    }
    Time next = ledger_.size_with_past() == 0 ? never : forget_at_;
    for (auto& [id, call] : calls_) next = std::min(next, drive(call, stop));
    next = std::min(next, drive_orders());
    for (Send& send : exchange_.take_messages(ledger_, now, stopped_)) emit(std::move(send));
    for (Send& send : desk_.take_answers(ledger_, now.time_of_day)) emit(std::move(send));
    store();
    next = std::min(next, leave_when_delivered());
    due_ = std::min(next, exchange_.next_deadline(now.steady));
    return std::exchange(effects_, {});
}

void Jobs::store() {
    if (setup_.is_worker()) {  // It has no disk, and no rule counts what it has.
        while (ledger_.begin_write()) ledger_.end_write();
        return;
    }
    if (auto write = ledger_.begin_write()) emit(std::move(*write));
    tell_elections();
}

// 24.2. In one event, so that no voter counts as whole before it obeys the pauses that it has copied.
void Jobs::tell_elections() {
    RecordsCopied copied{own_.list.generation, exchange_.copied(ledger_), ledger_.paused_names()};
    if (copied == copied_) return;
    const std::vector<ElectionName> before = copied_ ? copied_->paused : std::vector<ElectionName>{};
    for (const ElectionName& name : copied.paused) {
        if (!std::ranges::binary_search(before, name)) emit(Remark{pause_text(*open_pauses(ledger_, name).front())});
    }
    for (const ElectionName& name : before) {
        if (!std::ranges::binary_search(copied.paused, name)) emit(Remark{name.str() + " is paused no more"});
    }
    copied_ = copied;
    emit(std::move(copied));
}

void Jobs::emit(Effect effect) {
    effects_.push_back(std::move(effect));
    wake();
}

Jobs::Call* Jobs::find(SessionId id) {
    const auto found = calls_.find(id);
    return found == calls_.end() ? nullptr : &found->second;
}

Token Jobs::leading(const ElectionName& election) const {
    const auto found = leading_.find(election);
    return found == leading_.end() ? Token{} : found->second;
}

}  // namespace bellwether::protocol::jobs
