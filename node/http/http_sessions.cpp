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

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::ElectionName;
namespace session = protocol::session;

namespace {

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

}  // namespace

// Pid 0 stands for all processes that the daemon cannot see. One that is younger than the connection has a reused pid.
bool HttpSessions::Lead::is_of_process(std::uint32_t pid) const {
    if (pid == 0 || pid != process.pid) return false;
    const auto start = start_of_process(pid);
    return start && *start <= connected_at;
}

HttpServer::Answer HttpSessions::lead(const HttpRequest& request, const ElectionName& election) {
    PeerProcess process = process_at(request.connection);
    if (!access_.allows(process, [&] { return groups_at(request.connection); })) {
        return error(403, access_.objection_to(process).text);
    }
    auto wish = read_campaign(request.query, request.body);
    if (const auto* wrong = std::get_if<std::string>(&wish)) return error(400, *wrong);
    auto& campaign = std::get<session::Campaign>(wish);
    campaign.election = election;
    if (!start_of_process(process.pid)) process.pid = 0;  // /proc hides it, as with `hidepid`.

    const std::lock_guard lock{mutex_};
    const std::uint64_t caller = ++last_caller_;
    auto stream = std::make_shared<HttpStream>("application/x-ndjson", [this, caller] {
        {
            const std::lock_guard ending{mutex_};
            leads_.erase(caller);
        }
        registry_.lose(caller);
    });
    const protocol::Time now = clock_now();
    leads_.emplace(caller, Lead{.stream = stream,
                                .election = election,
                                .process = process,
                                .secret = new_session_secret(),
                                .connected_at = request.connected_at,
                                .wrote_at = now});
    registry_.hear(caller, process, campaign);
    return stream;
}

HttpSessions::Leads::iterator HttpSessions::holder_of(const HttpRequest& request, const ElectionName& election) {
    const std::string_view token = parameter_of(request, "token");
    return std::find_if(leads_.begin(), leads_.end(), [&](const auto& entry) {
        const Lead& each = entry.second;
        return each.election == election && each.token != protocol::Token{} &&
               std::to_string(each.token.value) == token;
    });
}

// The scheduled job of the process has started.
HttpServer::Answer HttpSessions::start(const HttpRequest& request, const ElectionName& election) {
    const PeerProcess sender = process_at(request.connection);
    const std::lock_guard lock{mutex_};
    const auto found = holder_of(request, election);
    if (found == leads_.end()) {
        return error(404, "no process leads here with this token: write ?token= and the one that was granted");
    }
    const auto& [caller, holder] = *found;
    if (!is_same_secret(parameter_of(request, "secret"), holder.secret) && !holder.is_of_process(sender.pid)) {
        return error(403, "add &secret= and the secret of the line `joined`");
    }
    registry_.hear(caller, holder.process, session::Alive{.has_started = true});
    return HttpReply{.text = started_line(holder.token)};
}

// The process acts with this token no more. If it was not asked to stop, it stands no more, either. Tokens are
// public, so this is believed only from the process itself, or with the secret of its session.
HttpServer::Answer HttpSessions::stop(const HttpRequest& request, const ElectionName& election) {
    const auto status = read_number(parameter_of(request, "status"), 0, UINT8_MAX);
    if (request.query.contains("status") && !status) return error(400, "status must be an exit status from 0 to 255");
    const PeerProcess sender = process_at(request.connection);
    const std::lock_guard lock{mutex_};
    const auto found = holder_of(request, election);
    const bool has_secret =
        found != leads_.end() && is_same_secret(parameter_of(request, "secret"), found->second.secret);
    if (found == leads_.end() || (!has_secret && found->second.process.uid != sender.uid)) {
        return error(404,
                     "no process of this user leads here with this token: write ?token= and the one that was granted");
    }
    auto& [caller, lead] = *found;
    if (!has_secret && !lead.is_of_process(sender.pid)) {
        registry_.hear(caller, lead.process, Hearsay{lead.token});
        return HttpReply{.text = hearsay_line(lead.token)};
    }
    const bool is_unused = parameter_of(request, "unused") == "1";
    if (std::exchange(lead.is_revoked, false) && !status) {
        registry_.hear(caller, lead.process, session::Revoked{lead.token, is_unused});
    } else {
        session::Resign resign{.is_unused = is_unused};
        if (status) resign.exit_status = static_cast<std::uint8_t>(*status);
        registry_.hear(caller, lead.process, resign);
        lead.stream->end();
    }
    return HttpReply{.text = stopped_line(std::exchange(lead.token, {}))};
}

void HttpSessions::tell(std::uint64_t caller, const session::FromNode& message) {
    const std::lock_guard lock{mutex_};
    const auto found = leads_.find(caller);
    if (found == leads_.end()) return;
    Lead& lead = found->second;
    if (const auto* challenge = std::get_if<session::Challenge>(&message)) {
        // The registry has opened a pidfd, and asks whether it is that of the process that connected.
        if (lead.is_of_process(lead.process.pid))
            registry_.hear(caller, lead.process, session::Answer{challenge->nonce});
        return;
    }
    if (const auto* granted = std::get_if<session::Granted>(&message)) {
        lead.token = granted->token;
        lead.is_revoked = false;
    }
    if (std::holds_alternative<session::Revoke>(message)) lead.is_revoked = true;
    // A process that is slower than the heartbeat is told the newest deadline only.
    const bool may_wait = std::holds_alternative<session::Extended>(message);
    if (may_wait && !look_whether_it_reads(*found, clock_now())) return;
    if (const auto line = line_of(message, lead.secret)) lead.stream->write(*line);
    lead.wrote_at = clock_now();
    if (std::holds_alternative<session::Refused>(message)) lead.stream->end();
}

// A process that has read all its lines is alive.
bool HttpSessions::look_whether_it_reads(std::pair<const std::uint64_t, Lead>& entry, protocol::Time now) {
    auto& [caller, lead] = entry;
    if (!lead.stream->is_read()) return false;
    if (now >= lead.alive_at + line_every) {
        registry_.hear(caller, lead.process, session::Alive{});
        lead.alive_at = now;
    }
    return true;
}

void HttpSessions::keep_awake(protocol::Time now) {
    const std::lock_guard lock{mutex_};
    for (auto& entry : leads_) {
        (void)look_whether_it_reads(entry, now);
        Lead& lead = entry.second;
        if (now < lead.wrote_at + line_every) continue;
        lead.stream->write(alive_line);
        lead.wrote_at = now;
    }
}

}  // namespace bellwether::node
