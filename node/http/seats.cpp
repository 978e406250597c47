#include "node/http/seats.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include "protocol/base/shards.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::Time;
namespace session = protocol::session;

namespace {

constexpr protocol::Duration alive_every = 1s;  // Towards the node, and towards the process.
constexpr std::uint8_t status_of_sigterm = 143;  // It ends the waits that the host has earned (11.14).

}  // namespace

Seats::Seats(session::Campaign campaign, protocol::Duration stuck_after)
    : campaign_{std::move(campaign)}, stuck_after_{stuck_after}, seats_(std::max<std::size_t>(campaign_.shards, 1)) {}

std::optional<Seats::Place> Seats::place_of(const protocol::ElectionName& election) const {
    if (!has_shards()) return election == campaign_.election ? std::optional<Place>{0} : std::nullopt;
    const auto name = protocol::split_shard_name(election);
    if (!name || name->set != campaign_.election.view() || name->shard >= size()) return std::nullopt;
    return name->shard;
}

Seats::Actions Seats::open(Time now) {
    wrote_at_ = now;
    for (Place place = 0; place < size(); ++place) stand(place);
    return take_actions();
}

Seats::Actions Seats::stop(Time now, Place place, const Outcome& outcome) {
    Seat& seat = seats_.at(place);
    const bool was_revoked = std::exchange(seat.is_revoked, false);
    const protocol::Token token = std::exchange(seat.token, {});
    const bool has_ended_by_itself = outcome.status || outcome.is_stuck;
    if (is_leaving_ && !has_ended_by_itself) {
        withdraw(place, outcome);
    } else if (was_revoked && !has_ended_by_itself && !outcome.is_busy) {
        say(place, session::Revoked{token, outcome.is_unused, outcome.killed_after, outcome.overrun});
    } else {
        resign(now, place, outcome);
    }
    return take_actions();
}

Seats::Actions Seats::stand_again(Time now, Place place) {
    Seat& seat = seats_.at(place);
    if (seat.overdue != protocol::Token{}) say(place, session::Revoked{std::exchange(seat.overdue, {})});
    if (seat.state == State::hangs) {
        say(place, session::Resign{});
        seat.state = State::rests;
    }
    if (seat.state == State::rests) seat.returns_at = std::min(seat.returns_at, now + protocol::pause_of_shard);
    return take_actions();
}

// A seat with a token goes when its work has stopped.
Seats::Actions Seats::leave() {
    is_leaving_ = true;
    for (Place place = 0; place < size(); ++place) {
        if (seats_[place].token == protocol::Token{}) withdraw(place, {});
    }
    return take_actions();
}

Seats::Actions Seats::stop_all() {
    actions_.emplace_back(EndStream{});
    for (Place place = 0; place < size(); ++place) withdraw(place, {});
    return take_actions();
}

Seats::Actions Seats::give_up(bool is_clean_stop) {
    actions_.emplace_back(EndStream{});
    for (Place place = 0; place < size(); ++place)
        is_clean_stop ? withdraw(place, {.is_unused = true}) : resign_unused(place);
    return take_actions();
}

Seats::Actions Seats::close() {
    actions_.emplace_back(EndStream{});
    for (Place place = 0; place < size(); ++place) {
        if (seats_[place].token == protocol::Token{} && seats_[place].overdue == protocol::Token{})
            resign_unused(place);
    }
    return take_actions();
}

Seats::Actions Seats::hear(Time now, Place place, const session::FromNode& message, bool has_read_all) {
    Seat& seat = seats_.at(place);
    if (seat.state != State::stands) return {};  // The message was under way when the session resigned.
    if (has_read_all) note_grant_read();
    if (const auto* challenge = std::get_if<session::Challenge>(&message)) {
        actions_.emplace_back(Prove{place, challenge->nonce});
    } else if (std::holds_alternative<session::Joined>(message)) {
        if (++joins_ == 1) pass_on(now, place, message);
    } else if (const auto* pending = std::get_if<session::Pending>(&message)) {
        const bool is_news = std::exchange(cause_, pending->text) != pending->text;
        if (is_news || pending->wait_up_to.count() != 0) pass_on(now, place, message);
    } else if (const auto* granted = std::get_if<session::Granted>(&message)) {
        seat = {.token = granted->token, .overdue = seat.is_revoked ? seat.token : protocol::Token{}};
        cause_.clear();
        pass_on(now, place, message);
    } else if (const auto* extended = std::get_if<session::Extended>(&message)) {
        if (has_shards()) {
            gather(now, place, *extended);
        } else if (has_read_all) {  // A process that is slower than the heartbeat is told the newest deadline only.
            report_alive(now);
            pass_on(now, place, message);
        }
    } else if (std::holds_alternative<session::Revoke>(message)) {
        seat.is_revoked = true;
        pass_on(now, place, message);
    } else if (const auto* refusal = std::get_if<session::Refused>(&message)) {
        refuse(now, place, *refusal);
    }
    return take_actions();
}

Seats::Actions Seats::flush(Time now, bool has_read_all) {
    if (has_read_all) report_alive(now);
    write_extension(now);
    return take_actions();
}

Seats::Actions Seats::tick(Time now, bool has_read_all) {
    if (has_read_all) {
        note_grant_read();  // Before `alive` is written: with a slow heartbeat, that line comes before any extension.
        report_alive(now);
    }
    for (Place place = 0; place < size(); ++place) {
        if (!is_leaving_ && now >= seats_[place].returns_at) stand(place);
    }
    // Unread lines would fill the socket of a blocked process within minutes, and the server would then close it.
    if (has_read_all && now >= wrote_at_ + alive_every) write(now, WriteAlive{});
    return take_actions();
}

void Seats::stand(Place place) {
    seats_[place] = {};
    session::Campaign wish = campaign_;
    wish.shard = place;
    say(place, std::move(wish));
}

// The session ends. A shard gets a new one, and a stream without shards is over.
void Seats::resign(Time now, Place place, const Outcome& outcome) {
    session::Resign resignation{.exit_status = outcome.status,
                                .is_unused = outcome.is_unused,
                                .killed_after = outcome.killed_after,
                                .overrun = outcome.overrun};
    if (outcome.is_stuck) {
        resignation.exit_status = outcome.status.value_or(1);
        resignation.failure = session::Failure::stuck;
    }
    say(place, resignation);
    if (!has_shards()) {
        seats_[place] = {.state = State::rests};
        actions_.emplace_back(EndStream{});
    } else if (outcome.is_busy) {
        seats_[place] = {.state = State::hangs};
        join_without_leading(place, true);
    } else {
        seats_[place] = {.state = State::rests, .returns_at = now + protocol::pause_of_shard};
    }
}

// A clean stop. Only a session can report one, so a seat that rests joins for that moment.
void Seats::withdraw(Place place, const Outcome& outcome) {
    if (seats_[place].state == State::left) return;
    if (seats_[place].state == State::rests) join_without_leading(place, false);
    say(place, session::Resign{.exit_status = status_of_sigterm,
                               .is_unused = outcome.is_unused,
                               .killed_after = outcome.killed_after,
                               .overrun = outcome.overrun});
    seats_[place] = {.state = State::left};
}

void Seats::resign_unused(Place place) {
    const State state = seats_[place].state;
    if (state == State::stands || state == State::hangs) say(place, session::Resign{.is_unused = true});
    seats_[place] = {.state = State::left};
}

void Seats::join_without_leading(Place place, bool stands_back) {
    session::Campaign wish = campaign_;
    wish.shard = place;
    wish.priority = protocol::Priority{0};
    wish.stands_back = stands_back;
    actions_.emplace_back(Say{.place = place, .message = std::move(wish), .hides_pid = true});
}

// A set that does not fit is refused once, as a whole. One that did fit does not end for a seat that returns.
void Seats::refuse(Time now, Place place, const session::Refused& refusal) {
    const bool lacks_room = has_shards() && refusal.reason == "limit";
    if (lacks_room && joins_ >= size()) {
        seats_[place] = {.state = State::rests, .returns_at = now + protocol::pause_without_room};
        return;
    }
    if (lacks_room) {
        write(now, WriteNoRoom{refusal.text});
    } else {
        pass_on(now, place, refusal);
    }
    actions_.emplace_back(EndStream{});
}

// Shards with the same deadline share a line.
void Seats::gather(Time now, Place place, const session::Extended& extended) {
    if (extended.valid_until != unwritten_.valid_until) write_extension(now);
    unwritten_.shards.push_back(place);
    unwritten_.valid_until = extended.valid_until;
    unwritten_.clock = extended.clock;
}

void Seats::report_alive(Time now) {
    if (now < reported_alive_at_ + alive_every) return;
    reported_alive_at_ = now;
    for (Place place = 0; place < size(); ++place) {
        const State state = seats_[place].state;
        if (state == State::stands || state == State::hangs) say(place, session::Alive{});
    }
}

// A process that has not read its grant has begun nothing, so until then its silence ends the session as usual.
void Seats::note_grant_read() {
    Seat& seat = seats_.front();
    if (stuck_after_ == protocol::Duration{} || seat.token == protocol::Token{}) return;
    if (!std::exchange(seat.is_grant_read, true)) say(0, session::Alive{.stuck_after = stuck_after_});
}

void Seats::say(Place place, session::FromProcess message) {
    actions_.emplace_back(Say{.place = place, .message = std::move(message)});
}

void Seats::pass_on(Time now, Place place, const session::FromNode& message) {
    write(now, WriteMessage{message, has_shards() ? std::optional{place} : std::nullopt});
}

void Seats::write(Time now, Action line) {
    write_extension(now);  // It names no tokens, so it must not follow a line that grants a new one.
    actions_.push_back(std::move(line));
    wrote_at_ = now;
}

void Seats::write_extension(Time now) {
    if (!wants_flush()) return;
    actions_.emplace_back(std::exchange(unwritten_, {}));
    wrote_at_ = now;
}

Seats::Actions Seats::take_actions() { return std::exchange(actions_, {}); }

}  // namespace bellwether::node
