#include "tests/fuzz/scene.hpp"

#include <algorithm>
#include <utility>

#include "protocol/local/local_codec.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/fuzz/waits.hpp"

namespace bellwether::fuzz {

using namespace protocol;

namespace {

constexpr Time beginning{std::chrono::seconds{1000}};
constexpr Incarnation first_life{1000};

ElectionName name_of(std::string_view text) { return *ElectionName::parse(text); }

}  // namespace

// "default" and "jobs" are declared; "other" is one that a peer may come up with.
Setup Scene::make_setup(Steering& choices) {
    static const std::vector<std::uint8_t> metadata{0x81, 0xa1, 'a', 0x01};
    const std::size_t nodes = 1 + choices.upto(4U);
    const std::uint8_t shape = choices.byte();
    Setup setup;
    setup.cluster = "mesh";
    setup.self = {static_cast<std::uint16_t>(1 + shape % nodes)};
    for (std::size_t id = 1; id <= nodes; ++id) {
        Member member;
        member.id = {static_cast<std::uint16_t>(id)};
        member.name = "n" + std::to_string(id);
        member.priority = {static_cast<std::uint16_t>(10 * id)};
        member.metadata = metadata;
        setup.members.push_back(std::move(member));
    }
    Member& last = setup.members.back();
    if ((shape & 0x20U) != 0) last.priority = {};
    if ((shape & 0x40U) != 0 && nodes > 1) last.voter = false;
    setup.elections.emplace_back(ElectionName{}, ElectionSettings{});
    setup.elections.emplace_back(name_of("jobs"), ElectionSettings{.preempt = false});
    setup.dynamic.candidate = Candidacy::session;
    if ((shape & 0x80U) != 0) {
        for (auto& [name, settings] : setup.elections) settings.candidate = Candidacy::session;
    }
    return setup;
}

Durable Scene::make_state(const Setup& setup, Steering& choices) {
    const std::uint8_t past = choices.byte();
    Durable durable;
    durable.incarnation = first_life;
    if (!setup.own().voter) return durable;
    durable.membership = single_list(setup.voters());
    durable.largest_promise = setup.params.lease * (1 + past % 2);
    durable.new_state = (past & 2U) != 0;
    if ((past & 4U) != 0) durable.floor = {3};
    if ((past & 8U) != 0) durable.elections.push_back({ElectionName{}, {7}, {{1}, {55}}});
    if ((past & 16U) != 0) durable.elections.push_back({name_of("other"), max_term, {}});
    return durable;
}

Scene::Scene(Steering& choices)
    : choices_{&choices},
      setup_{make_setup(choices)},
      disk_{make_state(setup_, choices)},
      rules_{setup_},
      now_{beginning} {
    for (const Member& member : setup_.members) {
        if (member.id != setup_.self) peers_.push_back({member.id, {50}, {1'000}});
    }
    start();
}

void Scene::start() {
    rules_.begin(disk_.content());
    machine_.emplace(setup_, disk_.content(), now_);
    last_sent_ = {};
    step(Deadline{});
}

void Scene::step(const Event& event) {
    rules_.hears(event);
    const Actions& actions = machine_->step(now_, event);
    rules_.does(now_, actions, *machine_);
    for (const Action& action : actions) {
        sessions_.note(action);
        if (const auto* store = std::get_if<Store>(&action)) {
            (void)disk_.begin(*store);
        } else if (const auto* publish = std::get_if<Publish>(&action)) {
            last_sent_ = publish->heartbeat.sent;
            highest_term_ = std::max(highest_term_, publish->heartbeat.ceiling);
        } else if (const auto* hide = std::get_if<HideDeadline>(&action)) {
            last_hidden_ = *hide;
        } else if (const auto* tell = std::get_if<TellSession>(&action)) {
            if (const auto* granted = std::get_if<session::Granted>(&tell->message)) last_granted_ = granted->token;
        } else if (const auto* send = std::get_if<Send>(&action)) {
            if (const auto* vote_request = std::get_if<VoteRequest>(&send->message)) {
                last_vote_request_ = *vote_request;
                last_sent_ = vote_request->sent;
                highest_term_ = std::max(highest_term_, vote_request->term);
            } else if (const auto* question = std::get_if<Request>(&send->message)) {
                last_request_ = *question;
            } else if (const auto* transfer = std::get_if<Transfer>(&send->message)) {
                last_transfer_ = *transfer;
            }
        }
    }
    if (std::holds_alternative<Deadline>(event)) {
        require(machine_->next_deadline() > now_, "a deadline that does not pass by being kept");
    }
}

void Scene::hear(NodeId from, Message message) { step(Received{from, std::move(message), {last_question_}}); }

void Scene::act() {
    const std::uint8_t first = choices_->byte();
    topic_ = static_cast<std::uint8_t>(first / act_count);
    Peer* peer = nullptr;
    switch (static_cast<Act>(first % act_count)) {
        case Act::all_beat: {
            const std::uint8_t says = choices_->byte();
            for (Peer& each : peers_) beat(each, says, 0);
            break;
        }
        case Act::one_beats:
            peer = any_peer();
            if (peer != nullptr) {
                const std::uint8_t says = choices_->byte();
                beat(*peer, says, choices_->byte());
            }
            break;
        case Act::deadline_comes:
            if (machine_->next_deadline() < now_ + std::chrono::hours{2})
                now_ = std::max(now_, machine_->next_deadline());
            step(Deadline{});
            break;
        case Act::time_passes: let_time_pass(); break;
        case Act::write_ends: end_write(); break;
        case Act::all_writes_end:
            while (disk_.busy()) end_write();
            break;
        case Act::votes_come: {
            const std::uint8_t how = choices_->byte();
            for (Peer& each : peers_) vote(each, how);
            break;
        }
        case Act::vote_request_comes:
            if (peer = any_peer(); peer != nullptr) request_vote(*peer);
            break;
        case Act::transfer_comes:
            if (peer = any_peer(); peer != nullptr) transfer(*peer);
            break;
        case Act::request_comes:
            if (peer = any_peer(); peer != nullptr) request(*peer);
            break;
        case Act::response_comes:
            if (peer = any_peer(); peer != nullptr) respond(*peer);
            break;
        case Act::command_comes: command(); break;
        case Act::link_breaks:
            if (peer = any_peer(); peer != nullptr) step(LinkDown{peer->id});
            break;
        case Act::deadline_is_believed: hide(); break;
        case Act::frame_comes: receive_frame(); break;
        case Act::process_dies: die(); break;
        case Act::session_speaks: session_speaks(); break;
    }
}

// From 0.1 ms to an hour.
void Scene::let_time_pass() {
    const std::uint8_t span = choices_->byte();
    now_ +=
        std::chrono::microseconds{100} * (1 + span % 16) * (std::int64_t{1} << (span / 16U)) * (span > 0xf0 ? 64 : 1);
    if (span % 2 == 0) step(Deadline{});
}

void Scene::end_write() {
    if (!disk_.busy()) return;
    const Stored stored = disk_.finish();
    rules_.is_on_disk(disk_.content());
    step(stored);
}

void Scene::command() {
    const std::uint8_t of = choices_->byte();
    step(Command{.id = ++last_command_,
                 .kind = static_cast<CommandKind>(of % 5),
                 .election = election(),
                 .target = {static_cast<std::uint16_t>(of / 5 % 7)},
                 .hold = std::chrono::seconds{1 + of / 35},
                 .stop = static_cast<StopKind>(of / 5 % 4)});
}

void Scene::hide() {
    if (!last_hidden_) return;
    const bool was_shown = choices_->byte() % 2 == 0;
    step(Hidden{last_hidden_->election, last_hidden_->valid_until, was_shown ? last_hidden_->valid_until : long_ago});
    last_hidden_.reset();
}

void Scene::receive_frame() {
    static const Codec codec{"mesh"};
    static Message message;
    const std::uint8_t size = choices_->byte();
    if (codec.decode(choices_->bytes(size), message) != DecodeError::none) return;
    // Its connection belongs to whom it names, or to another one.
    const bool is_forged = size % 16 == 15;
    hear(is_forged ? NodeId{1} : sender_of(message), message);
    (void)encode_status(1, machine_->status(now_), {}, "1");
}

// What was being written may be on disk or not; then it starts again, later.
void Scene::die() {
    const std::uint8_t of = choices_->byte();
    if ((of & 1U) != 0 && disk_.busy()) {
        (void)disk_.finish();
        rules_.is_on_disk(disk_.content());
    }
    disk_.lose_unwritten();
    Durable durable = disk_.content();
    ++durable.incarnation.value;
    disk_.replace(durable);
    last_hidden_.reset();
    now_ += std::chrono::milliseconds{of};
    start();
}

// Four processes, each of which may say anything at any time, in this life of the daemon or to the next.
void Scene::session_speaks() {
    const std::uint8_t of = choices_->byte();
    const SessionId session = sessions_.of(of);
    switch (of / 4 % 8) {
        case 0:
        case 1: {
            SessionJoin join{.election = election(), .metadata = {}, .priority = {}, .forks = (of & 0x20U) != 0};
            if ((of & 0x40U) != 0) join.metadata = {0x81, 0xa1, 's', of};
            if ((of & 0x80U) != 0) join.priority = Priority{static_cast<std::uint16_t>(of % 4)};
            const std::uint8_t kind = choices_->byte();
            join.kills = (kind & 1U) != 0;
            join.is_lock = (kind & 2U) != 0;
            join.is_inner = join.is_lock && (kind & 4U) != 0;
            join.is_of_package = (kind & 8U) != 0;
            if (join.is_lock) join.lock_call = any_lock_call(*choices_, last_granted_);
            return step(SessionEvent{session, std::move(join)});
        }
        case 2: return step(SessionEvent{session, SessionAlive{.stuck_after = of / 32 * std::chrono::seconds{5}}});
        case 3: return step(SessionEvent{session, any_report(*choices_)});
        case 4: return step(SessionEvent{session, SessionRevoked{last_granted_}});
        case 5: return step(SessionEvent{session, SessionResign{}});
        case 6: return step(SessionEvent{session, SessionLost{}});
        default: return step(SessionEvent{session, SessionGone{}});
    }
}

Scene::Peer* Scene::any_peer() {
    const std::uint8_t which = choices_->byte();
    return peers_.empty() ? nullptr : &peers_[which % peers_.size()];
}

// Mostly "default", where the others are in each other's way least.
ElectionName Scene::election() const {
    switch (topic_) {
        case 13: return name_of("other");
        case 14:
        case 15: return name_of("jobs");
        default: return {};
    }
}

Term Scene::term(std::uint8_t of) const {
    switch (of / 4 % 8) {
        case 5: return {1};
        case 6: return {max_term.value - of % 4U};
        case 7: return {std::min(highest_term_.value + 1000, max_term.value)};
        default: return {std::min(highest_term_.value + of / 4U % 8U, max_term.value)};
    }
}

Instance Scene::instance(std::uint8_t of) const {
    switch (of % 4) {
        case 0: return {setup_.self, disk_.content().incarnation};
        case 1: return {};
        case 2: return {setup_.self, {1}};
        default: return {setup_.members.front().id, {50}};
    }
}

Sent Scene::echo(std::uint8_t of) const {
    switch (of / 2 % 16) {
        case 14: return {last_sent_.value + 1};
        case 15: return {1};
        default: return last_sent_;
    }
}

}  // namespace bellwether::fuzz
