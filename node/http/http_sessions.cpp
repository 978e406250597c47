#include "node/http/http_sessions.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <variant>

#include "node/clock.hpp"
#include "node/http/lines.hpp"

namespace bellwether::node {

using namespace std::chrono_literals;
using protocol::ElectionName;
namespace session = protocol::session;

HttpServer::Answer HttpSessions::lead(const HttpRequest& request, const ElectionName& election) {
    const PeerProcess process = process_at(request.connection);
    if (!commanders_.include(process, [&] { return groups_at(request.connection); })) {
        return error(403, commanders_.objection_to(process).text);
    }
    auto wish = read_campaign(request.query, request.body);
    if (const auto* mistake = std::get_if<std::string>(&wish)) return error(400, *mistake);
    auto& campaign = std::get<session::Campaign>(wish);
    campaign.election = election;

    const std::lock_guard lock{mutex_};
    const std::uint64_t caller = ++last_caller_;
    auto stream = std::make_shared<HttpStream>("application/x-ndjson", [this, caller] {
        {
            const std::lock_guard ending{mutex_};
            leads_.erase(caller);
        }
        desk_.lose(caller);
    });
    const protocol::Time now = clock_now();
    leads_.emplace(caller, Lead{.stream = stream,
                                .election = election,
                                .process = process,
                                .connected_at = request.connected_at,
                                .wrote_at = now});
    desk_.hear(caller, process, campaign);
    return stream;
}

// The process acts with this token no more. If it was not asked to stop, it stands no more, either.
HttpServer::Answer HttpSessions::stop(const HttpRequest& request, const ElectionName& election) {
    const auto token = request.query.find("token");
    const PeerProcess process = process_at(request.connection);
    const std::lock_guard lock{mutex_};
    const auto found = std::find_if(leads_.begin(), leads_.end(), [&](const auto& entry) {
        const Lead& lead = entry.second;
        return lead.election == election && lead.token != protocol::Token{} && lead.process.uid == process.uid &&
               token != request.query.end() && std::to_string(lead.token.value) == token->second;
    });
    if (found == leads_.end()) {
        return error(404,
                     "no process of this user leads here with this token: write ?token= and the one that was granted");
    }
    auto& [caller, lead] = *found;
    if (std::exchange(lead.is_revoked, false)) {
        desk_.hear(caller, lead.process, session::Revoked{lead.token});
    } else {
        desk_.hear(caller, lead.process, session::Resign{});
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
        // The node has opened a pidfd. If that process is older than the connection, its pid was not reused since.
        if (const auto start = start_of_process(lead.process.pid); start && *start <= lead.connected_at) {
            desk_.hear(caller, lead.process, session::Answer{challenge->nonce});
        }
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
    if (const auto line = line_of(message)) lead.stream->write(*line);
    lead.wrote_at = clock_now();
    if (std::holds_alternative<session::Refused>(message)) lead.stream->end();
}

// A process that has read all its lines is alive.
bool HttpSessions::look_whether_it_reads(std::pair<const std::uint64_t, Lead>& entry, protocol::Time now) {
    auto& [caller, lead] = entry;
    if (!lead.stream->is_read()) return false;
    if (now >= lead.alive_at + line_every) {
        desk_.hear(caller, lead.process, session::Alive{});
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
