// A voter among honest ones, and holders of the workers' key that say anything (docs/internals/rules.md 21.9, 21.10,
// 23.6, 23.7).
#include <algorithm>
#include <set>
#include <string>

#include "protocol/local/local_codec.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "protocol/workers/limits.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/fuzz/waits.hpp"
#include "tests/fuzz/worker_scenes.hpp"

namespace bellwether::fuzz {
namespace {

using namespace protocol;

class VoterScene {
public:
    explicit VoterScene(Steering& choices)
        : choices_{choices}, setup_{setup_of(choices)}, voter_{setup_, {disk()}, now_} {
        now_ += 1s;
        step(Deadline{});
    }

    void act() {
        switch (static_cast<VoterAct>(choices_.upto(static_cast<std::size_t>(VoterAct::count) - 1))) {
            case VoterAct::worker_beats: return hear(over_the_wire(heartbeat(), choices_));
            case VoterAct::worker_asks_for_vote: return hear(over_the_wire(vote_request(), choices_));
            case VoterAct::worker_asks: return hear(over_the_wire(question(), choices_));
            case VoterAct::worker_floods: return flood();
            case VoterAct::frame_comes: return hear(any_frame(choices_));
            case VoterAct::voters_beat: return voters_beat();
            case VoterAct::time_passes: now_ += any_span(choices_.byte()); return step(Deadline{});
            case VoterAct::session_speaks: return step(any_session_event(choices_, sessions_, granted_, now_));
            case VoterAct::worker_brings_records: return hear(over_the_wire(records(), choices_));
            case VoterAct::operator_orders: return order();
            case VoterAct::worker_responds: return hear(over_the_wire(response(), choices_));
            default: setup_.max_workers = choices_.upto(limit); return step(Changed{setup_});
        }
    }

    void end() {
        const Status status = voter_.status(moment_of(now_));
        (void)encode_status(1, status, {}, "1");
        require(status.workers.count <= limit, "it serves more workers than its limit");
        require(status.elections.size() <= max_elections_of_workers + 8, "workers fill its table of elections");
        now_ += setup_.params.lease;
        step(Deadline{});
        require(voter_.status(moment_of(now_)).workers.count == 0, "it keeps a worker beyond its promise");
    }

private:
    static constexpr std::size_t limit = 3;

    static Setup setup_of(Steering& choices) {
        Setup setup = mesh_with_workers(choices.coin() ? 1 : 3);
        setup.max_workers = limit;
        return setup;
    }
    [[nodiscard]] Durable disk() const {
        return {.incarnation{1000}, .membership = single_list(setup_.voters()), .largest_promise = setup_.params.lease};
    }
    Incarnation life() { return {1U + choices_.upto(limit + 1)}; }

    ElectionView view(Incarnation life) {
        const std::uint8_t of = choices_.byte();
        const std::uint8_t more = choices_.byte();
        return {.name = any_election(of),
                .stands = static_cast<Stands>(of / 8 % 4 % 3),
                .term = of / 8 % 4 == 0 ? Term{} : term_near(known_, of / 32),
                .heir{static_cast<std::uint16_t>(more / 4 % 4)},
                .supports{worker_id, life},
                .priority{static_cast<std::uint16_t>(more >= 128 ? more % 4 : max_priority)},
                .eligible = static_cast<Eligible>(2 - more % 4 % 3),
                .holder = static_cast<std::uint16_t>(more == 0xff ? 0 : 1),
                .metadata_version = more / 16U % 2,
                .remarks{.shards = any_count(more / 32),
                         .killed_after_ms = more / 64U % 2,
                         .holds_lock = more % 16 >= 8,
                         .has_next_call = more % 16 >= 12}};
    }

    WorkerHeartbeat heartbeat() {
        WorkerHeartbeat beat{.heartbeat{.sender = worker_id,
                                        .incarnation = life(),
                                        .sent{++sent_},
                                        .lease = setup_.params.lease,
                                        .membership = disk().membership.mark(),
                                        .acks{{{1}, {1000}, last_sent_}}},
                             .name = "web",
                             .started{1},
                             .links = setup_.voters()};
        switch (choices_.upto(15)) {
            case 1: beat.list_since = {1}; return beat;
            case 2: beat.heartbeat.sent = {1}; break;
            case 3: beat.heartbeat.leaving = true; break;
            case 4: beat.heartbeat.lease = {}; break;
            case 5: beat.heartbeat.floor = beat.heartbeat.ceiling = max_term; break;
            case 6: beat.heartbeat.acks = {{{1}, {2000}, max_sent, max_term}}; break;
            case 7: beat.heartbeat.mesh = {7}; break;
            case 8: beat.links = {worker_id, {9}, {9}}; break;
            case 9: beat.name = "n1"; break;
            case 10:
                beat.heartbeat.votes = true;
                beat.heartbeat.voters = {{1}};
                beat.heartbeat.membership = Membership{.generation = 9, .lists = {{{1}}}}.mark();
                break;
            case 11: beat.ends = {{.election = any_election(5), .token = token_of({1}, 1), .died = true}}; break;
            case 12: add_waits(beat.heartbeat, choices_); break;
            default: break;
        }
        // In any order, and one may come twice.
        for (int views = (1 + choices_.byte()) % 4; views > 0; --views) {
            beat.heartbeat.elections.push_back(view(beat.heartbeat.incarnation));
        }
        return beat;
    }

    VoteRequest vote_request() {
        const Incarnation of = life();
        const std::uint8_t how = choices_.byte();
        ++sent_;
        return {worker_id,          of, {sent_}, sent_, any_election(how), term_near(known_, how / 8), {}, how >= 192,
                any_count(how / 64)};
    }

    Request question() {
        const Incarnation of = life();
        const std::uint8_t how = choices_.byte();
        return {worker_id, of, ++sent_, any_election(how), static_cast<RequestKind>(how / 8 % 4), {2}, 0, how / 16U};
    }

    JobsRequest records() {
        const Incarnation of = life();
        const std::uint8_t how = choices_.byte();
        return {.sender = worker_id,
                .incarnation = of,
                .receiver = disk().incarnation,
                .sent{++sent_},
                .upto = sent_,
                .records = any_records(choices_, {worker_id, of}, now_),
                .jobs{{any_election(how), how / 8U}}};
    }

    // Most lives have this name, so it is often ambiguous.
    void order() {
        const std::uint8_t of = choices_.byte();
        const auto kind = static_cast<CommandKind>(of / 8 % 4);
        step(Command{
            .id = ++sent_, .kind = kind, .election = any_election(of), .hold = 1s, .worker = of < 128 ? "web" : ""});
    }

    Response response() {
        return {.sender = worker_id,
                .request = ordered_.request,
                .incarnation = ordered_.incarnation,
                .election = ordered_.election,
                .done = !choices_.coin()};
    }

    // More new elections than a voter may know. That is slow, so few inputs do it, and only twice.
    void flood() {
        if (choices_.two_bytes() != 0xf10d || floods_ == 2) return;
        WorkerHeartbeat beat = heartbeat();
        ElectionView each = view(beat.heartbeat.incarnation);
        beat.heartbeat.elections.clear();
        for (std::size_t i = 0; i < max_elections; ++i) {
            each.name = *ElectionName::parse("e" + std::to_string(10'000 + floods_ * max_elections + i));
            beat.heartbeat.elections.push_back(each);
        }
        ++floods_;
        hear(beat);
    }

    void voters_beat() {
        for (const NodeId peer : setup_.voters()) {
            if (peer == setup_.self) continue;
            step(Received{peer, Heartbeat{.sender = peer,
                                          .incarnation{50},
                                          .sent{++sent_},
                                          .lease = setup_.params.lease,
                                          .membership = disk().membership.mark(),
                                          .votes = true,
                                          .acks{{{1}, {1000}, last_sent_}}}});
        }
    }

    // A short heartbeat says its terms again, so a term that was too high may count later.
    void hear(const std::optional<Message>& message) {
        if (!message) return;
        if (const auto* request = std::get_if<VoteRequest>(&*message)) said_.insert(request->term);
        if (const auto* beat = std::get_if<WorkerHeartbeat>(&*message)) {
            for (const ElectionView& each : beat->heartbeat.elections) said_.insert(each.term);
        }
        known_ = std::max(known_, *std::prev(said_.upper_bound({known_.value + max_term_leap})));
        step(Received{worker_id, *message, {7}});
    }

    // Each write is done at once.
    void step(const Event& event) {
        perform(voter_.step(moment_of(now_), event));
        if (!std::holds_alternative<Deadline>(event) || voter_.next_deadline() > now_) return;
        perform(voter_.step(moment_of(now_), event));  // A new count of shards in its own heartbeat asks for that.
        require(voter_.next_deadline() > now_, "a deadline does not pass");
    }

    void perform(const Core::Effects& effects) {
        std::optional<Stored> done;
        bool writes_records = false;
        for (const Core::Effect& effect : effects) {
            if (const auto* write = std::get_if<jobs::Write>(&effect)) {
                for (const jobs::Record& record : write->changed) check(record);
                writes_records = true;
            }
            if (!std::holds_alternative<Action>(effect)) continue;
            const auto& action = std::get<Action>(effect);
            sessions_.note(action);
            require(!std::holds_alternative<VotersChanged>(action), "a worker has changed the voters");
            require(!std::holds_alternative<Left>(action), "a worker has ended the life of a voter");
            if (const auto* send = std::get_if<Send>(&action)) check(send->message);
            if (const auto* publish = std::get_if<Publish>(&action)) check(publish->heartbeat);
            if (const auto* tell = std::get_if<TellSession>(&action)) {
                if (const auto* grant = std::get_if<session::Granted>(&tell->message)) granted_ = grant->token;
            }
            if (const auto* store = std::get_if<Store>(&action)) {
                check(store->record);
                done = Stored{store->write};
            }
        }
        if (writes_records) perform(voter_.records_stored(moment_of(now_)));
        if (done) step(*done);
    }

    // Only the voter's own records have no name of a worker.
    void check(const jobs::Record& record) const {
        require(record.worker.empty() != (record.claim.host.node == worker_id), "a worker has written for a node");
        if (record.worker.empty()) return;
        require(!record.is_declaration() && record.election != voters_election(), "a worker declares a job");
        require(!record.is_run() || record.slot.begin <= moment_of(now_).time_of_day + jobs::clock_tolerance,
                "a worker blocks a later slot");
    }

    void check(const Durable& record) {
        require(record.membership.lists == disk().membership.lists && !record.new_state, "a worker has hurt the state");
        for (const ElectionRecord& election : record.elections) {
            const bool is_own = election.vote.node == setup_.self;
            require(election.term.value <= known_.value + (is_own ? 1 : 0), "a term leaps by more than 1000");
            require(election.vote.node != worker_id || !is_closed_to_workers(election.name),
                    "a vote in the wrong election");
        }
        for (const ElectionRecord& election : record.elections) known_ = std::max(known_, election.term);
        require(record.floor <= known_, "the floor leaps by more than 1000");
    }

    void check(const Message& message) {
        require_that_it_travels(message);
        if (const auto* request = std::get_if<Request>(&message)) ordered_ = *request;
        const auto* answer = std::get_if<WorkerAnswer>(&message);
        if (const auto* beat = answer != nullptr ? &answer->heartbeat : std::get_if<Heartbeat>(&message)) {
            last_sent_ = beat->sent;
            for (const ElectionView& each : beat->elections) {
                const bool has_worker = each.supports.node == worker_id || each.remarks.workers != WorkerRemarks{};
                require(!has_worker || !is_closed_to_workers(each.name), "a worker counts in the wrong election");
            }
        } else if (const auto* reply = std::get_if<VoteReply>(&message)) {
            require(reply->verdict != Verdict::granted || !is_closed_to_workers(reply->election),
                    "a grant in the wrong election");
        }
    }

    Steering& choices_;
    Setup setup_;
    Time now_{1000s};
    Core voter_;
    std::uint64_t sent_ = 1;
    std::size_t floods_ = 0;
    Sent last_sent_{};  // By the voter.
    Request ordered_{};
    Token granted_{};
    SessionIds sessions_;
    std::set<Term> said_{Term{}};
    Term known_{};  // The voter may know no higher term.
};

}  // namespace
}  // namespace bellwether::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace bellwether;
    fuzz::Steering choices{fuzz::bytes_of(data, size)};
    fuzz::VoterScene scene{choices};
    for (int acts = 0; acts < 128 && !choices.is_at_end(); ++acts) scene.act();
    scene.end();
    return 0;
}
