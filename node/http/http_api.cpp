#include "node/http/http_api.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "node/config/values.hpp"
#include "node/http/lines.hpp"
#include "node/os/clock.hpp"
#include "page.hpp"
#include "protocol/base/advice.hpp"
#include "protocol/base/params.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using protocol::Announcement;
using protocol::ElectionName;

constexpr protocol::Duration forgotten_after = protocol::unheard_announcement + 2 * protocol::idle_announcement;
constexpr protocol::Duration look_every = 100ms;

std::string json_of(const Announcement& announcement) {
    return protocol::to_json(protocol::encode_announcement(announcement, false)).value_or("{}") + "\n";
}

std::string event_of(const Announcement& announcement) {
    return "event: leader\ndata: " + json_of(announcement) + "\n";
}

// Draws what /mesh says.
HttpReply live_page() {
    static const auto text = std::make_shared<const std::string>(std::string{page::before_drawing} + "null" +
                                                                 std::string{page::after_drawing});
    return {.shared = text,
            .type = "text/html; charset=utf-8",
            .policy = std::string{page::policy} + "; frame-ancestors 'none'"};
}

// The text without its port and a final dot, and an IPv6 address without brackets.
std::string host_in(const std::string& header) {
    if (header.starts_with('[')) return header.substr(1, header.find(']') - 1);
    std::string host = header.substr(0, header.find(':'));
    if (host.ends_with('.')) host.pop_back();
    return host;
}

using SessionRoute = HttpServer::Answer (HttpSessions::*)(const HttpRequest&, const ElectionName&);

// Takes the last word of ELECTION/stopped and its like from the path. Null if the path is only the election.
SessionRoute take_session_route(std::string_view& path, const HttpRequest& request) {
    // /lead/stopped with a token is for the election "default". Without one, "stopped" is the name of an election.
    if (path == "stopped" && request.query.contains("token")) {
        path = {};
        return &HttpSessions::stop;
    }
    constexpr std::array<std::pair<std::string_view, SessionRoute>, 5> reports{
        {{"/started", &HttpSessions::start},
         {"/ended", &HttpSessions::end},
         {"/stopped", &HttpSessions::stop},
         {"/leaving", &HttpSessions::leave},
         {"/ready", &HttpSessions::stand_again}}};
    for (const auto& [suffix, report] : reports) {
        if (!path.ends_with(suffix)) continue;
        path.remove_suffix(suffix.size());
        return report;
    }
    return nullptr;
}

}  // namespace

HttpApi::HttpApi(Announcement blank, CommandAccess access, std::set<std::string> names, HttpSessions::Registry registry,
                 const RecentChanges& changes, Overview::Ask ask_for_status, ReplyCache::Ask ask_for_listing,
                 const HttpWaits& waits)
    : blank_{std::move(blank)},
      names_{std::move(names)},
      longest_silence_{waits.announcement},
      sessions_{std::move(access), std::move(registry)},
      overview_{changes, std::move(ask_for_status), waits.answer},
      listings_{std::move(ask_for_listing), waits.answer},
      server_{[this](const HttpRequest& request) { return answer(request); }, waits.client} {}

// /WORD/ELECTION, where the election may be left out.
HttpServer::Answer HttpApi::answer(const HttpRequest& request) {
    if (!is_meant_for_us(request)) {
        return error(
            421, "other_host",
            "this node does not answer to the name '" + host_in(request.host) +
                "': ask by an address, or add the name to [http] names in the configuration. For that setting, " +
                protocol::drain_and_restart("the host of this node"));
    }
    std::string_view path{request.path};
    path.remove_prefix(std::min<std::size_t>(1, path.size()));
    const std::string_view word = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(word.size() + 1, path.size()));
    const SessionRoute report = word == "lead" ? take_session_route(path, request) : nullptr;

    const bool is_of_node = path.empty() && (word.empty() || word == "mesh" || word == "metrics" || word == "ready" ||
                                             word == "live" || word == "workers");
    const bool is_read = is_of_node || word == "elections" || word == "leader" || word == "events" || word == "runs" ||
                         word == "history" || word == "timeline" || word == "ready";
    if (!is_read && word != "lead") {
        return error(
            404, "no_path",
            "there are /elections, /leader, /events, /runs, /history, /timeline, /lead and /ready, each with /NAME for "
            "one election, and /, /mesh, /workers, /metrics and /live");
    }
    // HAProxy checks with OPTIONS unless it is told otherwise.
    const bool is_get = request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS";
    if (is_read ? !is_get : request.method != "POST") {
        HttpReply refusal = error(405, "other_method", "this is not a method of this path");
        refusal.allow = is_read ? "GET, HEAD, OPTIONS" : "POST";
        return refusal;
    }
    if (is_of_node) return tell_of_node(word, request.has_waited, std::nullopt);
    if (word == "elections" && path.empty()) return list();
    const auto election = path.empty() ? std::optional{ElectionName{}} : ElectionName::parse(path);
    if (!election) return error(404, "bad_name", "the name of an election has 1 to 64 of [a-zA-Z0-9_-]");
    if (word == "ready") return tell_of_node(word, request.has_waited, election);
    if (word == "lead" && !request.is_local) {
        return error(403, "forbidden", "only a process of this host can lead: use http.sock in the run directory");
    }
    if (word == "lead" && request.has_origin) {  // http.sock may be forwarded to a browser.
        return error(403, "forbidden",
                     "a web page may neither lead nor stop a leader: send this request without an Origin header");
    }
    if (report != nullptr) return (sessions_.*report)(request, *election);
    if (word == "lead") return sessions_.lead(request, *election);
    if (word == "events" && request.method != "GET") return HttpReply{.type = "text/event-stream"};
    if (word == "events") return follow(*election);
    if (word == "runs") return listings_.tell({Listing::runs, *election}, clock_now());
    if (word == "history") return tell_history(request, *election, !path.empty());
    if (word == "timeline") return listings_.tell({Listing::timeline, *election}, clock_now());
    return tell_leader(*election, word == "leader");
}

HttpServer::Answer HttpApi::tell_of_node(std::string_view word, bool has_waited,
                                         const std::optional<ElectionName>& work) {
    const protocol::Time now = clock_now();
    if (word.empty()) return live_page();
    if (word == "mesh") return overview_.tell(Overview::Form::json, now, has_waited);
    if (word == "metrics") return overview_.tell(Overview::Form::metrics, now, has_waited);
    if (word == "workers") return listings_.tell({Listing::workers}, now);
    // The loop vouches in each turn, and makes one at least for each announcement.
    const std::string_view trouble = now - longest_silence_ < vouched_until_.load() ? "" : "its main loop hangs";
    if (word == "live") return probe_reply("live", trouble);
    if (!trouble.empty()) return probe_reply("ready", trouble);
    return overview_.tell(Overview::Form::readiness, now, has_waited, work);
}

// The whole history takes long to read. It is one question for all elections, so it is read at most once a second.
HttpServer::Answer HttpApi::tell_history(const HttpRequest& request, const ElectionName& election, bool is_named) {
    const bool has_term = request.query.contains("term");
    if (!is_named && !has_term) return listings_.tell({Listing::history}, clock_now());
    const auto term =
        read_number(has_term ? request.query.at("term") : "0", 0, static_cast<std::int64_t>(protocol::max_term.value));
    if (!term) return error(400, "bad_request", "term must be the number of a term, or 0 for the newest change");
    return listings_.tell({Listing::history, election, protocol::Term{static_cast<std::uint64_t>(*term)}}, clock_now());
}

bool HttpApi::is_meant_for_us(const HttpRequest& request) const {
    if (request.is_local || request.host.empty()) return true;
    const std::string host = host_in(request.host);
    return is_address(host) || host == "localhost" || names_.contains(host) || names_.contains("*");
}

// A deadline may have passed, or the node may have stood still, since it announced this.
bool HttpApi::is_old(const Announcement& announcement, protocol::Time now) const {
    const protocol::Time heard = announcement.is_leader ? announcement.clock : newest_;
    return now - heard > longest_silence_ || (announcement.is_leader && now >= vouched_until_.load()) ||
           (announcement.valid_until && now >= *announcement.valid_until);
}

HttpReply HttpApi::list() const {
    const std::lock_guard lock{mutex_};
    std::vector<std::string> names;
    for (const auto& [name, announcement] : elections_) {
        if (!is_old(announcement, clock_now())) names.emplace_back(name.view());
    }
    return {.text = list_line(names)};
}

Announcement HttpApi::unknown(const ElectionName& election) const {
    Announcement unknown = blank_;
    unknown.election = election;
    unknown.clock = clock_now();
    return unknown;
}

HttpServer::Answer HttpApi::tell_leader(const ElectionName& election, bool must_lead) {
    const std::lock_guard lock{mutex_};
    const auto found = elections_.find(election);
    if (found == elections_.end())
        return HttpReply{.status = must_lead ? 503U : 404U, .text = json_of(unknown(election))};
    const Announcement& known = found->second;
    if (is_old(known, clock_now())) return HttpReply{.status = 503, .text = json_of(unknown(election))};
    return HttpReply{.status = !must_lead || known.is_leader ? 200U : 503U, .text = json_of(known)};
}

HttpServer::Answer HttpApi::follow(const ElectionName& election) {
    const std::lock_guard lock{mutex_};
    const std::uint64_t number = ++last_watcher_;
    auto stream = std::make_shared<HttpStream>("text/event-stream", [this, election, number] {
        const std::lock_guard ending{mutex_};
        const auto place = watchers_.find(election);
        place->second.erase(number);
        if (place->second.empty()) watchers_.erase(place);
    });
    const auto found = elections_.find(election);
    const bool is_known = found != elections_.end() && !is_old(found->second, clock_now());
    stream->write(event_of(is_known ? found->second : unknown(election)));
    watchers_[election].emplace(number, Watcher{stream, clock_now()});
    return stream;
}

void HttpApi::announce(const Announcement& announcement) {
    overview_.hear(announcement);
    const std::lock_guard lock{mutex_};
    Announcement& known = elections_[announcement.election];
    const bool is_news = known.seq == 0 || !says_the_same(known, announcement);
    known = announcement;
    newest_ = std::max(newest_, announcement.clock);
    const auto watchers = watchers_.find(announcement.election);
    if (is_news && watchers != watchers_.end()) {
        const std::string event = event_of(announcement);
        for (auto& [number, watcher] : watchers->second) {
            watcher.stream->write(event);
            watcher.wrote_at = announcement.clock;
        }
    }
    if (announcement.clock < next_look_) return;
    next_look_ = announcement.clock + look_every;
    keep_awake(announcement.clock);
    sessions_.keep_awake(announcement.clock);
    listings_.drop_old(announcement.clock);
}

void HttpApi::show_to_probes(protocol::Status status) { overview_.show_to_probes(std::move(status), clock_now()); }

void HttpApi::show(protocol::Status status, std::vector<protocol::Counter> counters) {
    overview_.show(std::move(status), std::move(counters), clock_now());
}

void HttpApi::show(Listing listing, protocol::Frame reply) { listings_.show(listing, std::move(reply), clock_now()); }

void HttpApi::keep_awake(protocol::Time now) {
    for (auto& [election, watchers] : watchers_) {
        for (auto& [number, watcher] : watchers) {
            if (now < watcher.wrote_at + line_every) continue;
            watcher.stream->write(":\n\n");
            watcher.wrote_at = now;
        }
    }
    std::erase_if(elections_, [&](const auto& entry) { return now - entry.second.clock > forgotten_after; });
}

}  // namespace bellwether::node
