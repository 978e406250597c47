#include "node/http/http_sessions.hpp"

#include <array>
#include <cerrno>
#include <chrono>
#include <numeric>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "node/http/lines.hpp"
#include "node/os/clock.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/shards.hpp"
#include "protocol/step/ending.hpp"

namespace bellwether::node {

using protocol::ElectionName;
namespace session = protocol::session;

namespace {

constexpr std::size_t unread_of_shard = 1024;  // Bytes. All shards may be granted at once.

std::string new_session_secret() {
    std::array<unsigned char, 16> bytes{};
    if (::getentropy(bytes.data(), bytes.size()) != 0) {
        throw std::system_error{errno, std::generic_category(), "no random number"};
    }
    return fmt::format("{:02x}", fmt::join(bytes, ""));
}

// Takes the same time wherever the first difference is.
bool is_same_secret(std::string_view a, std::string_view b) {
    return a.size() == b.size() &&
           std::inner_product(a.begin(), a.end(), b.begin(), 0, std::bit_or{}, std::bit_xor{}) == 0;
}

std::string_view parameter_of(const HttpRequest& request, std::string_view name) {
    const auto found = request.query.find(name);
    return found == request.query.end() ? std::string_view{} : found->second;
}

std::expected<Seats::Outcome, Mistake> outcome_of(const HttpRequest& request) {
    Seats::Outcome outcome{.is_unused = parameter_of(request, "unused") == "1",
                           .is_stuck = parameter_of(request, "failure") == "stuck",
                           .is_busy = parameter_of(request, "busy") == "1"};
    if (request.query.contains("status")) {
        const auto status = read_number(parameter_of(request, "status"), 0, UINT8_MAX);
        if (!status) return std::unexpected{Mistake{"status must be an exit status from 0 to 255"}};
        outcome.status = static_cast<std::uint8_t>(*status);
    }
    for (const protocol::Overrun overrun : {protocol::Overrun::killed, protocol::Overrun::interrupted}) {
        const std::string name = std::string{to_string(overrun)} + "_after_ms";
        if (!request.query.contains(name)) continue;
        const auto after =
            read_number(parameter_of(request, name), 1, protocol::max_hold / std::chrono::milliseconds{1});
        if (!after) return std::unexpected{Mistake{name + " must be whole milliseconds, above 0 and at most 24 h"}};
        outcome.killed_after = std::chrono::milliseconds{*after};
        outcome.overrun = overrun;
    }
    return outcome;
}

// The work under a lock has raised its error to its caller, so the mesh has no failure to report.
Seats::Outcome as_told_to_mesh(Seats::Outcome outcome, const session::Campaign& campaign) {
    if (campaign.is_lock && outcome.status && !outcome.is_stuck && protocol::concerns_only_caller(*outcome.status))
        outcome.status = 0;
    return outcome;
}

EndOfRun end_of_run(const HttpRequest& request, protocol::Token token, const Seats::Outcome& outcome) {
    const bool is_like_stop = protocol::SessionResign{.exit_status = outcome.status}.was_stopped();
    return {.token = token,
            .status = outcome.status.value_or(1),
            .failure = outcome.is_stuck ? session::Failure::stuck : session::Failure::none,
            .is_unasked = is_like_stop && parameter_of(request, "failure") == "unasked"};
}

// As in session::Alive; 0 without the header. Nothing if the header is wrong. A time above a day is as good as `never`.
std::optional<protocol::Duration> stuck_after_of(const HttpRequest& request) {
    if (request.stuck_after.empty()) return protocol::Duration{};
    if (request.stuck_after == "never") return protocol::Duration::max();
    const auto ms = read_number(request.stuck_after, 1, INT64_MAX);
    if (!ms) return std::nullopt;
    const bool is_limited = *ms <= protocol::max_hold / std::chrono::milliseconds{1};
    return is_limited ? std::chrono::milliseconds{*ms} : protocol::Duration::max();
}

HttpReply no_such_stream() {
    return error(404, "no_session",
                 "no stream stands for this set with this secret: write ?secret= and that of `joined`");
}

}  // namespace

// Pid 0 stands for all processes that the daemon cannot see. One that is younger than the connection has a reused pid.
bool HttpSessions::Lead::is_of_process(std::uint32_t pid) const {
    if (pid == 0 || pid != process.pid) return false;
    const auto start = start_of_process(pid);
    return start && *start <= connected_at;
}

struct HttpSessions::Performer {
    const Registry& registry;
    const Lead& lead;

    void operator()(const Seats::Say& say) const {
        PeerProcess process = lead.process;
        if (say.hides_pid) process.pid = 0;
        registry.hear(lead.key + say.place, process, say.message);
    }
    void operator()(const Seats::Prove& prove) const {
        if (!lead.is_of_process(lead.process.pid)) return;
        registry.hear(lead.key + prove.place, lead.process, session::Answer{prove.nonce});
    }
    void operator()(const Seats::WriteMessage& line) const {
        if (const auto text = line_of(line.message, lead.secret, line.shard)) lead.stream->write(*text);
    }
    void operator()(const Seats::WriteExtension& line) const {
        lead.stream->write(extension_line(line.shards, line.valid_until, line.clock));
    }
    void operator()(const Seats::WriteNoRoom& line) const {
        lead.stream->write(no_room_line(lead.seats.campaign(), line.why));
    }
    void operator()(Seats::WriteAlive) const { lead.stream->write(alive_line); }
    void operator()(Seats::EndStream) const { lead.stream->end(); }
};

HttpServer::Answer HttpSessions::lead(const HttpRequest& request, const ElectionName& election) {
    PeerProcess process = process_at(request.connection);
    if (!access_.allows(process, [&] { return groups_at(request.connection); })) {
        return error(403, "forbidden", access_.objection_to(process).text);
    }
    auto read = read_campaign(request.query, request.body);
    if (!read) return error(400, read.error().code, read.error().text);
    auto& wish = *read;
    wish.election = election;
    wish.is_inner = request.is_inner_lock;
    if (wish.once) wish.once->has_default_wait = request.has_default_wait;
    auto lock_call = protocol::parse_lock_call(request.lock_call);
    if (!lock_call) return error(400, "bad_request", std::string{"Lock-Call"} + protocol::form_of_lock_call);
    wish.lock_call = *std::move(lock_call);
    if (wish.shards != 0) {
        const std::string objection = protocol::objection_to_shard(election, 0, wish.shards);
        if (!objection.empty()) return error(400, "bad_request", objection);
    }
    const auto stuck_after = stuck_after_of(request);
    if (!stuck_after) return error(400, "bad_request", "Stuck-After-Ms must be whole milliseconds above 0, or `never`");
    if (wish.shards != 0 && !request.stuck_after.empty())
        return error(400, "bad_request", "Stuck-After-Ms is not for shards: leave that header out");
    wish.is_service |= request.is_of_service && !wish.is_lock && !wish.once;
    if (!start_of_process(process.pid)) process.pid = 0;  // /proc hides it, as with `hidepid`.
    const std::size_t most_unread = max_unread + wish.shards * unread_of_shard;
    Seats seats{std::move(wish), *stuck_after};

    const std::lock_guard lock{mutex_};
    const std::uint64_t key = last_key_ += protocol::max_shards;
    const auto on_end = [this, key, count = seats.size()] {
        {
            const std::lock_guard ending{mutex_};
            if (auto ended = leads_.extract(key)) perform(ended.mapped(), ended.mapped().seats.close());
        }
        for (Seats::Place place = 0; place < count; ++place) registry_.lose(key + place);
    };
    Lead fresh{.key = key,
               .stream = std::make_shared<HttpStream>("application/x-ndjson", on_end, most_unread),
               .process = process,
               .secret = new_session_secret(),
               .connected_at = request.connected_at,
               .seats = std::move(seats)};
    Lead& lead = leads_.emplace(key, std::move(fresh)).first->second;
    perform(lead, lead.seats.open(clock_now()));
    return lead.stream;
}

// The scheduled job of the process has started, or its run has given the first sign of life.
HttpServer::Answer HttpSessions::start(const HttpRequest& request, const ElectionName& election) {
    const std::lock_guard lock{mutex_};
    const auto found = proven_holder_of(request, election);
    if (!found) return found.error();
    const auto& [lead, place, token] = *found;
    registry_.hear(lead.key + place, lead.process, session::Alive{.has_started = true});
    return HttpReply{.text = started_line(token)};
}

// The run has ended, but parts of it may still act. So its seat keeps the token, and need not know.
HttpServer::Answer HttpSessions::end(const HttpRequest& request, const ElectionName& election) {
    const auto outcome = outcome_of(request);
    if (!outcome) return error(400, outcome.error().code, outcome.error().text);
    if (!outcome->status && !outcome->is_stuck) {
        return error(400, "bad_request",
                     "say how the run has ended: add &status= and an exit status, or &failure=stuck");
    }
    const std::lock_guard lock{mutex_};
    const auto found = proven_holder_of(request, election);
    if (!found) return found.error();
    const auto& [lead, place, token] = *found;
    if (lead.seats.campaign().once) return error(400, "bad_request", "a scheduled job reports its end with /stopped");
    const Seats::Outcome told = as_told_to_mesh(*outcome, lead.seats.campaign());
    registry_.hear(lead.key + place, lead.process, end_of_run(request, token, told));
    return HttpReply{.text = ended_line(token)};
}

// The process acts with this token no more, or with any token of its stream. Tokens are public, so this is believed
// only from the process itself, or with the secret of its session.
HttpServer::Answer HttpSessions::stop(const HttpRequest& request, const ElectionName& election) {
    const auto outcome = outcome_of(request);
    if (!outcome) return error(400, outcome.error().code, outcome.error().text);
    const PeerProcess sender = process_at(request.connection);
    const std::lock_guard lock{mutex_};
    Lead* whole = stream_of(request, election.view());
    Seats::Outcome told = *outcome;
    const bool has_token = request.query.contains("token");
    if (whole != nullptr && !has_token && told.is_unused) {
        perform(*whole, whole->seats.give_up(protocol::SessionResign{.exit_status = told.status}.was_stopped()));
        return HttpReply{.text = stopped_line({})};
    }
    if (whole != nullptr && !whole->seats.campaign().once && (whole->seats.has_shards() || !has_token)) {
        perform(*whole, whole->seats.stop_all());
        return HttpReply{.text = stopped_line({})};
    }
    const auto found = holder_of(request, election);
    const bool has_secret = found && is_same_secret(parameter_of(request, "secret"), found->lead.secret);
    if (!found || (!has_secret && found->lead.process.uid != sender.uid)) {
        return error(404, "no_session",
                     "no process of this user leads here with this token: write ?token= and the one that was granted");
    }
    const auto& [lead, place, token] = *found;
    if (!has_secret && !lead.is_of_process(sender.pid)) {
        registry_.hear(lead.key + place, lead.process, Hearsay{token});
        return HttpReply{.text = hearsay_line(token)};
    }
    told = as_told_to_mesh(told, lead.seats.campaign());
    if (const EndOfRun run = end_of_run(request, token, told); run.is_unasked && !lead.seats.campaign().once) {
        registry_.hear(lead.key + place, lead.process, run);
        told.status.reset();  // In a resignation, that status would be a clean stop.
    }
    perform(lead, lead.seats.stop(clock_now(), place, told));
    return HttpReply{.text = stopped_line(token)};
}

HttpServer::Answer HttpSessions::leave(const HttpRequest& request, const ElectionName& set) {
    const std::lock_guard lock{mutex_};
    Lead* lead = stream_of(request, set.view());
    if (lead == nullptr || !lead->seats.has_shards()) return no_such_stream();
    perform(*lead, lead->seats.leave());
    return HttpReply{.text = std::string{accepted_line}};
}

HttpServer::Answer HttpSessions::stand_again(const HttpRequest& request, const ElectionName& shard) {
    const auto name = protocol::split_shard_name(shard);
    const std::lock_guard lock{mutex_};
    Lead* lead = name ? stream_of(request, name->set) : nullptr;
    if (lead == nullptr || name->shard >= lead->seats.campaign().shards) return no_such_stream();
    perform(*lead, lead->seats.stand_again(clock_now(), name->shard));
    return HttpReply{.text = std::string{accepted_line}};
}

void HttpSessions::tell(std::uint64_t caller, const session::FromNode& message) {
    const auto place = static_cast<Seats::Place>(caller % protocol::max_shards);
    const std::lock_guard lock{mutex_};
    const auto found = leads_.find(caller - place);
    if (found == leads_.end() || place >= found->second.seats.size()) return;
    Lead& lead = found->second;
    // The server notices a closed connection only when it writes, and by then the process might have read the grant.
    if (std::holds_alternative<session::Granted>(message) && lead.stream->is_closed())
        return perform(lead, lead.seats.close());
    const bool has_read_all = !lead.seats.has_shards() && lead.stream->is_read();  // No system call for each shard.
    perform(lead, lead.seats.hear(clock_now(), place, message, has_read_all));
    if (lead.seats.wants_flush()) unflushed_.insert(lead.key);
}

void HttpSessions::flush() {
    const std::lock_guard lock{mutex_};
    for (const std::uint64_t key : std::exchange(unflushed_, {})) {
        const auto found = leads_.find(key);
        if (found == leads_.end()) continue;
        Lead& lead = found->second;
        perform(lead, lead.seats.flush(clock_now(), lead.stream->is_read()));
    }
}

void HttpSessions::keep_awake(protocol::Time now) {
    const std::lock_guard lock{mutex_};
    // The server notices a closed connection only when it writes, so lines that it has left unread must not stop that.
    for (auto& [key, lead] : leads_)
        perform(lead, lead.seats.tick(now, lead.stream->is_read() || lead.stream->is_closed()));
}

std::optional<HttpSessions::Holder> HttpSessions::holder_of(const HttpRequest& request, const ElectionName& election) {
    for (auto& [key, lead] : leads_) {
        const auto place = lead.seats.place_of(election);
        if (!place) continue;
        const protocol::Token token = lead.seats.token_at(*place);
        if (token != protocol::Token{} && std::to_string(token.value) == parameter_of(request, "token")) {
            return Holder{lead, *place, token};
        }
    }
    return std::nullopt;
}

std::expected<HttpSessions::Holder, HttpReply> HttpSessions::proven_holder_of(const HttpRequest& request,
                                                                              const ElectionName& election) {
    const auto found = holder_of(request, election);
    if (!found) {
        return std::unexpected{error(
            404, "no_session", "no process leads here with this token: write ?token= and the one that was granted")};
    }
    const bool has_secret = is_same_secret(parameter_of(request, "secret"), found->lead.secret);
    if (has_secret || found->lead.is_of_process(process_at(request.connection).pid)) return *found;
    return std::unexpected{error(403, "forbidden", "add &secret= and the secret of the line `joined`")};
}

HttpSessions::Lead* HttpSessions::stream_of(const HttpRequest& request, std::string_view name) {
    for (auto& [key, lead] : leads_) {
        if (lead.seats.campaign().election.view() != name) continue;
        if (is_same_secret(parameter_of(request, "secret"), lead.secret)) return &lead;
    }
    return nullptr;
}

void HttpSessions::perform(const Lead& lead, const Seats::Actions& actions) const {
    for (const Seats::Action& action : actions) std::visit(Performer{registry_, lead}, action);
}

}  // namespace bellwether::node
