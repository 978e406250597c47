#include "node/local_api.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <spdlog/spdlog.h>

#include "node/http/listener.hpp"
#include "node/os/clock.hpp"
#include "protocol/base/run_directory.hpp"

namespace bellwether::node {
namespace {

constexpr protocol::Duration patience_for_last_words = std::chrono::milliseconds{50};
constexpr timespec time_for_zeromq{.tv_sec = 0, .tv_nsec = 50'000};

// To the loop, each listing of HTTP is one more caller. Those of control.sock have 33 bits.
constexpr std::uint64_t first_http_caller = std::uint64_t{1} << 63U;

void bind_ipc(auto& server, const RunDirectory& directory, std::string_view name) {
    const std::filesystem::path path = directory.socket(name);
    try {
        server.bind("ipc://" + path.string());
    } catch (const zmq::error_t& error) {
        throw std::runtime_error{"cannot listen on " + path.string() + ": " + error.what()};
    }
    directory.admit(path);
}

void bind_loopback(LeaderPublisher& server, const Endpoint& endpoint) {
    try {
        server.bind(endpoint.str());
    } catch (const zmq::error_t& error) {
        throw std::runtime_error{"cannot listen on " + endpoint.str() + " for the leader topic: " + error.what()};
    }
}

// A failure may leave a socket at which nothing listens. Without that file, the next stay_reachable() tries again.
void make_if_missing(const RunDirectory& directory, std::string_view name, const auto& make) {
    if (directory.has(name)) return;
    try {
        make();
    } catch (const std::runtime_error& error) {
        spdlog::error("{}; trying again", error.what());
        ::unlink(directory.socket(name).c_str());
    }
}

// Keeps the old listener, because closing it would close all its connections.
SocketThread::Job binding_again(auto& server, const RunDirectory& directory, std::string_view name) {
    return [&server, directory, name] { make_if_missing(directory, name, [&] { bind_ipc(server, directory, name); }); };
}

bool has_free_descriptor() { return Descriptor{::eventfd(0, EFD_CLOEXEC)}.get() >= 0; }

// The host names in requests that are meant for this node.
std::set<std::string> names_of(const Config& config, const NodeConfig& self) {
    std::array<char, 256> host{};
    ::gethostname(host.data(), host.size() - 1);
    std::set<std::string> names{std::from_range, config.http_names};
    for (std::string name : {self.name, self.heartbeat.host, self.vote.host, std::string{host.data()}}) {
        std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::tolower(c); });
        names.insert(name.substr(0, name.find('.')));
        names.insert(std::move(name));
    }
    return names;
}

}  // namespace

LocalApi::LocalApi(const Config& config, const NodeConfig& self, const protocol::Setup& setup,
                   protocol::Incarnation incarnation, const std::filesystem::path& run_dir)
    : refusals_{"commands_forbidden",     "local_connections_shut", "local_handshakes_refused", "local_parts_refused",
                "local_subscribers_shut", "replies_dropped",        "requests_refused"},
      run_dir_{run_dir},
      local_{config.local},
      directory_{run_dir, config.local},
      access_{::geteuid(), directory_.group(), config.local.group},
      leader_{context_, refusals_, [this](const protocol::Event& event) { news_.post(event); }},
      sessions_{[this](Caller caller, const auto& message) { tell_process(caller, message); },
                [this](protocol::SessionEvent event) { news_.post(protocol::Event{std::move(event)}); }},
      control_{context_, refusals_, access_, setup, incarnation, news_, sessions_},
      kill_socket_{access_},
      http_{
          protocol::Announcement{.cluster = config.cluster, .node = self.name},
          access_,
          names_of(config, self),
          registry_for_http(),
          changes_,
          [this](Overview::Form form) { news_.post(StatusAsked{Interface::http, form == Overview::Form::readiness}); },
          [this](const ReplyCache::Question& question) { ask_for_http(question); }},
      http_port_{self.http ? self.http : config.http},
      limiter_{context_, refusals_, Strangers::processes} {
    leader_.guard_with(limiter_);
    control_.guard_with(limiter_);
    bind_ipc(leader_, directory_, protocol::leader_socket);
    bind_ipc(control_, directory_, protocol::control_socket);
    if (config.local.tcp) bind_loopback(leader_, *config.local.tcp);
    serve_kill_socket();
    serve_http();
    serve_http_port();
    // Last, because their threads use the members above, and what fails before must not find them running.
    limiter_.start();
    leader_.start();
    thread_.poller().watch(control_.readiness());
    thread_.poller().watch(sessions_.fd());
    thread_.poller().watch(kill_socket_.fd());
    thread_.start([this] { return turn(); });
}

LocalApi::~LocalApi() {
    end_turn();
    leader_.stop();
    thread_.stop();
}

SocketThread::Rest LocalApi::turn() {
    bool has_more = control_.receive();
    // After a pause of the daemon, the end of a process may be seen before the thread of ZeroMQ has read its report.
    sessions_.take_dead([&] {
        const protocol::Time give_up_at = clock_now() + patience_for_last_words;
        bool is_on_its_way = true;
        while ((is_on_its_way || has_more) && clock_now() < give_up_at) {
            is_on_its_way = control_.has_last_words_on_their_way();
            thread_.do_posted_jobs();
            has_more = control_.receive();
            if (is_on_its_way) (void)::ppoll(nullptr, 0, &time_for_zeromq, nullptr);
        }
    });
    for (KillSocket::Named& named : kill_socket_.take()) sessions_.attach(std::move(named));
    sessions_.expire(clock_now());
    return {.has_more = has_more, .until = sessions_.next_deadline()};
}

HttpSessions::Registry LocalApi::registry_for_http() {
    const auto hear = [this](std::uint64_t caller, const PeerProcess& process, const SessionRegistry::Said& said) {
        thread_.post([=, this] { sessions_.hear(clock_now(), {Interface::http, caller}, process, said); });
    };
    const auto lose = [this](std::uint64_t caller) {
        thread_.post([=, this] { sessions_.lose({Interface::http, caller}); });
    };
    return {.hear = hear, .lose = lose};
}

void LocalApi::ask_for_http(const ReplyCache::Question& question) {
    const Asking asking{.caller = first_http_caller + static_cast<std::uint64_t>(question.listing)};
    switch (question.listing) {
        case Listing::runs: return news_.post(RunsAsked{asking, question.election});
        case Listing::workers: return news_.post(WorkersAsked{asking});
        case Listing::history: return news_.post(HistoryAsked{asking, question.election, question.term});
        case Listing::timeline:
            return news_.post(HistoryAsked{.asking = asking, .election = question.election, .wants_timeline = true});
    }
}

void LocalApi::tell_process(Caller caller, const protocol::session::FromNode& message) {
    switch (caller.via) {
        case Interface::control: return control_.tell(caller.connection, message);
        case Interface::http: return http_.tell(caller.connection, message);
    }
}

void LocalApi::change(const protocol::Setup& setup) {
    thread_.post([this, members = setup.members] { control_.change(members); });
}

void LocalApi::perform(const protocol::Answer& answer) {
    of_this_turn_.emplace_back([this, answer] { control_.perform(answer); });
}

void LocalApi::end_turn() {
    if (of_this_turn_.empty()) return;
    thread_.post([this, jobs = std::exchange(of_this_turn_, {})] {
        for (const SocketThread::Job& job : jobs) job();
        control_.flush();
        http_.flush();
    });
}

void LocalApi::perform(const protocol::Announce& announce) {
    leader_.announce(announce.announcement);
    // Not on this thread, which is the loop's: a lock of the HTTP API may have to be waited for.
    of_this_turn_.emplace_back([this, announcement = announce.announcement] {
        sessions_.announce(announcement);
        http_.announce(announcement);
    });
}

void LocalApi::reply(std::uint64_t caller, const protocol::ControlReply& answer) {
    reply(caller, protocol::encode_reply(answer));
}

void LocalApi::reply(std::uint64_t caller, const protocol::Frame& frame) {
    thread_.post([this, caller, copy = frame]() mutable {
        if (caller < first_http_caller) return control_.reply(caller, copy);
        http_.show(static_cast<Listing>(caller - first_http_caller), std::move(copy));
    });
}

void LocalApi::reply(StatusAsked asked, protocol::Status status, std::vector<protocol::Counter> counters) {
    const std::vector<protocol::Counter> own = this->counters();
    counters.append_range(own);
    thread_.post([this, asked, status = std::move(status), counters = std::move(counters)]() mutable {
        for (const protocol::Counter& counter : sessions_.counters()) counters.push_back(counter);
        http_.show(status, counters);
        if (asked.via == Interface::control) control_.show(status, counters);
    });
}

void LocalApi::reply_to_probes(protocol::Status status) {
    thread_.post([this, status = std::move(status)]() mutable { http_.show_to_probes(std::move(status)); });
}

void LocalApi::serve_kill_socket() {
    const std::filesystem::path path = directory_.socket(protocol::kill_socket);
    const auto listener = std::make_shared<Descriptor>(listen_at(path));
    directory_.admit(path);
    thread_.post([this, listener] { kill_socket_.serve(std::move(*listener)); });
}

void LocalApi::serve_http() {
    const std::filesystem::path path = directory_.socket(protocol::http_socket);
    http_.serve(listen_at(path), true);
    directory_.admit(path);
}

// A port that is taken must not end a daemon that votes, so it is tried again later.
void LocalApi::serve_http_port() {
    if (!http_port_) return;
    try {
        http_.serve(listen_at(*http_port_), false);
        http_port_.reset();
    } catch (const std::runtime_error& error) {
        refusals_.report("http_port_taken", "http", error.what());
    }
}

void LocalApi::stay_reachable() {
    serve_http_port();
    if (directory_.is_whole()) return;
    spdlog::warn("the sockets in {} were removed: making them again", run_dir_.string());
    if (!has_free_descriptor()) return;  // The group and the lock need one, and a failure there ends the daemon.
    directory_ = RunDirectory{run_dir_, local_};
    // If only the sockets were removed, the lock file still exists and we hold it.
    if (!std::filesystem::exists(run_dir_ / "lock")) lock_.emplace(run_dir_, "run directory");
    leader_.post(binding_again(leader_, directory_, protocol::leader_socket));
    thread_.post(binding_again(control_, directory_, protocol::control_socket));
    make_if_missing(directory_, protocol::kill_socket, [this] { serve_kill_socket(); });
    make_if_missing(directory_, protocol::http_socket, [this] { serve_http(); });
}

std::vector<protocol::Counter> LocalApi::counters() const {
    std::vector<protocol::Counter> counters;
    refusals_.append_counters(counters);
    counters.push_back({"local_topics", leader_.topics()});
    return counters;
}

// The kernel turns other users away, so the daemon cannot log them when they come.
void log_local_addresses(const Config& config, const NodeConfig& self, const std::filesystem::path& run_dir) {
    const Local& local = config.local;
    spdlog::info("programs on this host subscribe to the topic leader/default/ at ipc://{}{}",
                 (run_dir / protocol::leader_socket).string(), local.tcp ? " or " + local.tcp->str() : "");
    if (local.watch == Watchers::group) {
        spdlog::info(
            "leader.sock is open to root, the daemon's user and {}; for other users and containers, see "
            "docs/troubleshooting.md",
            local.group.empty() ? "its group" : "the group " + local.group);
    }
    if (const auto& http = self.http ? self.http : config.http) {
        spdlog::info("the address for HTTP and for the page is http://{}:{}/",
                     http->is_ipv6() ? '[' + http->host + ']' : http->host, http->port);
    }
}

}  // namespace bellwether::node
