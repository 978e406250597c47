#include "node/http/http_sessions.hpp"

#include <algorithm>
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
#include "protocol/shards.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::ElectionName;
namespace session = protocol::session;

namespace {

constexpr protocol::Duration pause_of_shard = 1s;  // After its work has ended by itself.
constexpr protocol::Duration pause_without_room = 10s;
constexpr std::uint8_t status_of_sigterm = 143;  // It ends the waits that the host has earned (11.14).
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

void HttpSessions::Lead::write(std::string_view line) {
    write_extensions();  // They are for the tokens of before this line.
    stream->write(line);
    wrote_at = clock_now();
}

void HttpSessions::Lead::write_extensions() {
    if (extended.empty()) return;
    write(extension_line(std::exchange(extended, {}), extension.valid_until, extension.clock));
}

HttpServer::Answer HttpSessions::lead(const HttpRequest& request, const ElectionName& election) {
    PeerProcess process = process_at(request.connection);
    if (!access_.allows(process, [&] { return groups_at(request.connection); })) {
        return error(403, "forbidden", access_.objection_to(process).text);
    }
    auto read = read_campaign(request.query, request.body);
    if (const auto* wrong = std::get_if<Mistake>(&read)) return error(400, wrong->code, wrong->text);
    auto& wish = std::get<session::Campaign>(read);
    wish.election = election;
    std::vector<Seat> seats{{election}};
    if (wish.shards != 0) {
        const std::string objection = protocol::objection_to_shard(election, 0, wish.shards);
        if (!objection.empty()) return error(400, "bad_request", objection);
        seats.clear();
        for (std::uint16_t shard = 0; shard < wish.shards; ++shard)
            seats.push_back({protocol::shard_name(election, shard)});
    }
    if (!start_of_process(process.pid)) process.pid = 0;  // /proc hides it, as with `hidepid`.

    const std::lock_guard lock{mutex_};
    const std::uint64_t key = last_key_ += protocol::max_shards;
    const auto on_end = [this, key, count = seats.size()] {
        {
            const std::lock_guard ending{mutex_};
            leads_.erase(key);
        }
        for (std::size_t place = 0; place < count; ++place) registry_.lose(key + place);
    };
    const std::size_t most_unread = max_unread + wish.shards * unread_of_shard;
    const Lead& lead =
        leads_[key] = {.stream = std::make_shared<HttpStream>("application/x-ndjson", on_end, most_unread),
                       .campaign = std::move(wish),
                       .process = process,
                       .secret = new_session_secret(),
                       .connected_at = request.connected_at,
                       .wrote_at = clock_now(),
                       .seats = std::move(seats)};
    for (std::size_t place = 0; place < lead.seats.size(); ++place) campaign(key, lead, place);
    return lead.stream;
}

void HttpSessions::campaign(std::uint64_t key, const Lead& lead, std::size_t place) const {
    session::Campaign wish = lead.campaign;
    wish.shard = static_cast<std::uint16_t>(place);
    registry_.hear(key + place, lead.process, wish);
}

std::optional<HttpSessions::Holder> HttpSessions::holder_of(const HttpRequest& request, const ElectionName& election) {
    const std::string_view token = parameter_of(request, "token");
    const auto shard = protocol::split_shard_name(election);
    for (auto& [key, lead] : leads_) {
        const std::size_t place = lead.has_shards() && shard ? shard->shard : 0;
        if (place >= lead.seats.size()) continue;
        Seat& seat = lead.seats[place];
        if (seat.election == election && seat.token != protocol::Token{} && std::to_string(seat.token.value) == token) {
            return Holder{key + place, lead, seat};
        }
    }
    return std::nullopt;
}

// The scheduled job of the process has started.
HttpServer::Answer HttpSessions::start(const HttpRequest& request, const ElectionName& election) {
    const PeerProcess sender = process_at(request.connection);
    const std::lock_guard lock{mutex_};
    const auto found = holder_of(request, election);
    if (!found)
        return error(404, "no_session",
                     "no process leads here with this token: write ?token= and the one that was granted");
    const auto& [caller, lead, seat] = *found;
    if (!is_same_secret(parameter_of(request, "secret"), lead.secret) && !lead.is_of_process(sender.pid)) {
        return error(403, "forbidden", "add &secret= and the secret of the line `joined`");
    }
    registry_.hear(caller, lead.process, session::Alive{.has_started = true});
    return HttpReply{.text = started_line(seat.token)};
}

// The process acts with this token no more. If it was not asked to stop, it stands no more, either. Tokens are
// public, so this is believed only from the process itself, or with the secret of its session.
HttpServer::Answer HttpSessions::stop(const HttpRequest& request, const ElectionName& election) {
    const auto status = read_number(parameter_of(request, "status"), 0, UINT8_MAX);
    if (request.query.contains("status") && !status)
        return error(400, "bad_request", "status must be an exit status from 0 to 255");
    const PeerProcess sender = process_at(request.connection);
    const std::lock_guard lock{mutex_};
    if (auto* stream = stream_of(request, election.view())) {
        auto& [key, lead] = *stream;
        lead.stream->end();
        for (std::size_t place = 0; place < lead.seats.size(); ++place) withdraw(key, lead, place);
        return HttpReply{.text = stopped_line({})};
    }
    const auto found = holder_of(request, election);
    const bool has_secret = found && is_same_secret(parameter_of(request, "secret"), found->lead.secret);
    if (!found || (!has_secret && found->lead.process.uid != sender.uid)) {
        return error(404, "no_session",
                     "no process of this user leads here with this token: write ?token= and the one that was granted");
    }
    const auto& [caller, lead, seat] = *found;
    if (!has_secret && !lead.is_of_process(sender.pid)) {
        registry_.hear(caller, lead.process, Hearsay{seat.token});
        return HttpReply{.text = hearsay_line(seat.token)};
    }
    const bool is_unused = parameter_of(request, "unused") == "1";
    const bool is_stuck = parameter_of(request, "failure") == "stuck";
    const bool is_busy = parameter_of(request, "busy") == "1";
    const bool is_revoked = std::exchange(seat.is_revoked, false);
    const protocol::Token token = std::exchange(seat.token, {});
    if (lead.is_leaving && !status && !is_stuck) {
        const std::size_t place = caller % protocol::max_shards;
        withdraw(caller - place, lead, place);
    } else if (is_revoked && !status && !is_stuck && !is_busy) {
        registry_.hear(caller, lead.process, session::Revoked{token, is_unused});
    } else {
        session::Resign resign{.is_unused = is_unused};
        if (status || is_stuck) resign.exit_status = static_cast<std::uint8_t>(status.value_or(1));
        if (is_stuck) resign.failure = session::Failure::stuck;
        registry_.hear(caller, lead.process, resign);
        seat.state = Seat::State::rests;
        if (!lead.has_shards()) {
            lead.stream->end();
        } else if (is_busy) {
            seat.state = Seat::State::hangs;
            const std::size_t place = caller % protocol::max_shards;
            join_without_leading(caller - place, lead, place, true);
        } else {
            seat.returns_at = clock_now() + pause_of_shard;
        }
    }
    return HttpReply{.text = stopped_line(token)};
}

// The process ends. Each shard that it was granted goes when its work has stopped, and none comes back.
HttpServer::Answer HttpSessions::leave(const HttpRequest& request, const ElectionName& set) {
    const std::lock_guard lock{mutex_};
    auto* stream = stream_of(request, set.view());
    if (stream == nullptr) return no_such_stream();
    auto& [key, lead] = *stream;
    lead.is_leaving = true;
    for (std::size_t place = 0; place < lead.seats.size(); ++place) {
        if (lead.seats[place].token == protocol::Token{}) withdraw(key, lead, place);
    }
    return HttpReply{.text = std::string{accepted_line}};
}

// The work that kept the process from this shard has ended.
HttpServer::Answer HttpSessions::stand_again(const HttpRequest& request, const ElectionName& shard) {
    const auto name = protocol::split_shard_name(shard);
    const std::lock_guard lock{mutex_};
    auto* stream = name ? stream_of(request, name->set) : nullptr;
    if (!name || stream == nullptr || name->shard >= stream->second.seats.size()) return no_such_stream();
    Seat& seat = stream->second.seats[name->shard];
    if (seat.state == Seat::State::hangs) {
        registry_.hear(stream->first + name->shard, stream->second.process, session::Resign{});
        seat.state = Seat::State::rests;
    }
    if (seat.state == Seat::State::rests) seat.returns_at = std::min(seat.returns_at, clock_now() + pause_of_shard);
    return HttpReply{.text = std::string{accepted_line}};
}

HttpSessions::Leads::value_type* HttpSessions::stream_of(const HttpRequest& request, std::string_view set) {
    for (auto& entry : leads_) {
        const Lead& lead = entry.second;
        if (!lead.has_shards() || lead.campaign.election.view() != set) continue;
        if (is_same_secret(parameter_of(request, "secret"), lead.secret)) return &entry;
    }
    return nullptr;
}

// Without a pid, because the process may be gone before it could be challenged.
void HttpSessions::join_without_leading(std::uint64_t key, const Lead& lead, std::size_t place,
                                        bool stands_back) const {
    session::Campaign wish = lead.campaign;
    wish.shard = static_cast<std::uint16_t>(place);
    wish.priority = protocol::Priority{0};
    wish.stands_back = stands_back;
    PeerProcess unseen = lead.process;
    unseen.pid = 0;
    registry_.hear(key + place, unseen, wish);
}

// A clean stop. Only a session can report one, so a seat that rests joins for that moment.
void HttpSessions::withdraw(std::uint64_t key, Lead& lead, std::size_t place) const {
    Seat& seat = lead.seats[place];
    if (seat.state == Seat::State::left) return;
    if (seat.state == Seat::State::rests) join_without_leading(key, lead, place, false);
    registry_.hear(key + place, lead.process, session::Resign{.exit_status = status_of_sigterm});
    seat = {.election = seat.election, .state = Seat::State::left};
}

// A set that does not fit is refused once, as a whole. One that did fit does not end for a seat that returns.
void HttpSessions::refuse(Lead& lead, Seat& seat, const session::Refused& refusal) {
    const bool lacks_room = lead.has_shards() && refusal.reason == "limit";
    if (lacks_room && lead.joins >= lead.seats.size()) {
        seat = {.election = seat.election, .state = Seat::State::rests, .returns_at = clock_now() + pause_without_room};
        return;
    }
    lead.write(lacks_room ? no_room_line(lead.campaign, refusal.text) : line_of(refusal, lead.secret).value_or(""));
    lead.stream->end();
}

void HttpSessions::tell(std::uint64_t caller, const session::FromNode& message) {
    const auto place = static_cast<std::uint16_t>(caller % protocol::max_shards);
    const std::lock_guard lock{mutex_};
    const auto found = leads_.find(caller - place);
    if (found == leads_.end() || place >= found->second.seats.size()) return;
    Lead& lead = found->second;
    Seat& seat = lead.seats[place];
    if (seat.state != Seat::State::stands) return;  // It was under way when the session resigned.
    if (const auto* refusal = std::get_if<session::Refused>(&message)) return refuse(lead, seat, *refusal);
    if (const auto* challenge = std::get_if<session::Challenge>(&message)) {
        // The registry has opened a pidfd, and asks whether it is that of the process that connected.
        if (lead.is_of_process(lead.process.pid))
            registry_.hear(caller, lead.process, session::Answer{challenge->nonce});
        return;
    }
    if (const auto* extended = std::get_if<session::Extended>(&message)) {
        if (lead.has_shards()) {
            if (extended->valid_until != lead.extension.valid_until) lead.write_extensions();
            lead.extension = *extended;
            lead.extended.push_back(place);
            unflushed_.insert(found->first);
            return;
        }
        // A process that is slower than the heartbeat is told the newest deadline only.
        if (!look_whether_it_reads(*found, clock_now())) return;
    }
    if (const auto* granted = std::get_if<session::Granted>(&message)) seat = {seat.election, granted->token};
    if (std::holds_alternative<session::Revoke>(message)) seat.is_revoked = true;
    if (std::holds_alternative<session::Joined>(message) && ++lead.joins > 1) return;
    const auto line = line_of(message, lead.secret, lead.has_shards() ? std::optional{place} : std::nullopt);
    if (line) lead.write(*line);
}

void HttpSessions::flush() {
    const std::lock_guard lock{mutex_};
    for (const std::uint64_t key : std::exchange(unflushed_, {})) {
        const auto found = leads_.find(key);
        if (found == leads_.end()) continue;
        (void)look_whether_it_reads(*found, clock_now());
        found->second.write_extensions();
    }
}

// A process that has read all its lines is alive.
bool HttpSessions::look_whether_it_reads(Leads::value_type& entry, protocol::Time now) const {
    auto& [key, lead] = entry;
    if (!lead.stream->is_read()) return false;
    if (now < lead.alive_at + line_every) return true;
    lead.alive_at = now;
    for (std::size_t place = 0; place < lead.seats.size(); ++place) {
        const Seat::State state = lead.seats[place].state;
        if (state == Seat::State::stands || state == Seat::State::hangs)
            registry_.hear(key + place, lead.process, session::Alive{});
    }
    return true;
}

void HttpSessions::keep_awake(protocol::Time now) {
    const std::lock_guard lock{mutex_};
    for (auto& entry : leads_) {
        (void)look_whether_it_reads(entry, now);
        auto& [key, lead] = entry;
        for (std::size_t place = 0; place < lead.seats.size() && !lead.is_leaving; ++place) {
            Seat& seat = lead.seats[place];
            if (now < seat.returns_at) continue;
            seat = {.election = seat.election};
            campaign(key, lead, place);
        }
        if (now >= lead.wrote_at + line_every) lead.write(alive_line);
    }
}

}  // namespace bellwether::node
