#include "node/self_check.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "node/config/known_ids.hpp"
#include "node/config/secret.hpp"
#include "node/config/setup.hpp"
#include "node/guard/descriptor_limit.hpp"
#include "node/jobs/record_file.hpp"
#include "node/mesh/tcp_port.hpp"
#include "node/os/clock.hpp"
#include "node/os/read_error.hpp"
#include "node/os/thread.hpp"
#include "node/sessions/process_watch.hpp"
#include "node/state/state_file.hpp"

namespace bellwether::node {

bool can_watch_processes() {
    ProcessWatch watch;
    return watch.watch(static_cast<std::uint32_t>(::getpid())) || !is_without_pidfd(errno);
}

namespace {

constexpr std::chrono::seconds look_again_after{15};

// The port of HTTP is not among them: the daemon starts without it.
std::string why_no_ports(const Config& config, const NodeConfig& self) {
    std::vector<std::pair<Endpoint, std::string>> ports;
    if (self.is_voter()) ports = {{self.listener(self.heartbeat), "heartbeats"}, {self.listener(self.vote), "votes"}};
    if (serves_workers(config, self)) ports.emplace_back(self.listener(self.workers), "workers");
    if (config.local.tcp) ports.emplace_back(*config.local.tcp, "the leader topic");
    for (const auto& [endpoint, what] : ports) {
        if (std::string why = why_not_listen(endpoint, what); !why.empty()) return why;
    }
    return "";
}

// As after a restore, or a trial, as root. A daemon that runs has its files open, and does not notice.
std::string why_no_access(const std::filesystem::path& state) {
    for (const char* name : {"lock", StateFile::file_name, RecordFile::name}) {
        const std::string database = (state / name).string();
        for (const std::string& file : {database, database + "-wal"}) {
            if (::access(file.c_str(), R_OK | W_OK) != 0 && errno == EACCES) return "its user may not write " + file;
        }
    }
    return "";
}

std::optional<std::string> objection_of_ids(const std::filesystem::path& state, const Config& config,
                                            const NodeConfig& self) {
    try {
        return KnownIds::read(state).objection(config, self, KnownIds::Steps::harmless);
    } catch (const ReadError& failure) {
        return failure.what();
    }
}

}  // namespace

SelfCheck::SelfCheck(const Config& config, const NodeConfig& self, std::filesystem::path state_directory)
    : file_{config.file},
      cluster_{config.cluster},
      name_{self.name},
      group_{config.local.group},
      state_directory_{std::move(state_directory)},
      state_{state_directory_ / StateFile::file_name},
      state_log_{(state_directory_ / StateFile::file_name).concat("-wal")},
      has_pidfd_{can_watch_processes()},
      secret_file_{secret_file(config, self)},
      next_look_{clock_now() + look_again_after} {
    if (std::error_code ignored; std::filesystem::is_regular_file(file_, ignored)) {
        changes_.emplace(std::vector{file_, secret_file_});
    }
    thread_.start([this] { return turn(); });
}

std::vector<protocol::Trouble> SelfCheck::troubles() const {
    const std::lock_guard lock{mutex_};
    return troubles_;
}

// An obstacle may also begin and end without a change of the files, as when a group or an address comes and goes.
void SelfCheck::look_for_obstacle() {
    const bool is_due = changes_ && (changes_->has_new_state() || !obstacle_.empty() || clock_now() >= next_look_);
    if (!is_due) return;
    obstacle_ = why_no_start();
    next_look_ = clock_now() + look_again_after;
}

SocketThread::Rest SelfCheck::turn() {
    std::vector<protocol::Trouble> found;
    if (const std::string lack = lack_of_descriptors(); !lack.empty()) {
        found.push_back({"limit_near", lack});
    } else if (const auto failure = try_alone("the check of its files", [this] { look_for_obstacle(); })) {
        obstacle_ = *failure;  // A start reads the same files with the same code.
    }
    if (!obstacle_.empty()) found.push_back({"reload_refused", "it would not start again: " + obstacle_});
    if (const auto loss = loss_of_state()) found.push_back(*loss);
    if (!has_pidfd_) found.push_back({"no_pidfd", ""});
    const std::lock_guard lock{mutex_};
    troubles_ = std::move(found);
    return {.until = clock_now() + std::chrono::seconds{1}};
}

std::optional<protocol::Trouble> SelfCheck::loss_of_state() {
    using Fate = OpenedFile::Fate;
    const Fate worst = std::max(state_.look(), state_log_.look());
    if (worst == Fate::in_place) return std::nullopt;
    constexpr const char* of_copy = "a copy has taken its place, and the daemon must not start on that copy";
    return protocol::Trouble{"state_deleted", worst == Fate::replaced ? of_copy : ""};
}

// Heartbeats and `status --check` cut this text at any place. So a step that can do harm either follows its condition,
// or is left out.
std::string SelfCheck::why_no_start() {
    if (std::error_code ignored; !std::filesystem::is_regular_file(file_, ignored)) {
        return file_.string() + " is no file any more";
    }
    const auto config = load(file_);
    if (!config) return to_line(file_, config.error().front());
    if (const ConfigErrors errors = errors_on_this_host(*config); !errors.empty())
        return to_line(file_, errors.front());
    const NodeConfig* self = config->find(name_);
    if (self == nullptr) return file_.string() + " has no node " + name_;
    if (config->cluster != cluster_) return file_.string() + " names another cluster, " + config->cluster;
    if (auto objection = objection_of_ids(state_directory_, *config, *self)) return *objection;
    if (const auto barred = config->local.group == group_ ? std::nullopt : group_obstacle(*config, ::geteuid())) {
        return to_line(file_, *barred);
    }
    for (const std::string& why : {why_no_ports(*config, *self), why_no_access(state_directory_)}) {
        if (!why.empty()) return why;
    }
    if (const std::filesystem::path secret = secret_file(*config, *self); secret != secret_file_) {
        secret_file_ = secret;
        changes_.emplace(std::vector{file_, secret_file_});
    }
    if (config->security.mode == SecurityMode::off) return "";
    return read_key_pair_of(*config, *self, ::geteuid()).error_or("");
}

}  // namespace bellwether::node
