#include "node/self_check.hpp"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "node/config/known_ids.hpp"
#include "node/config/secret.hpp"
#include "node/config/setup.hpp"
#include "node/guard/descriptor_limit.hpp"
#include "node/jobs/record_file.hpp"
#include "node/mesh/tcp_port.hpp"
#include "node/os/clock.hpp"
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

}  // namespace

SelfCheck::SelfCheck(const Config& config, const NodeConfig& self, std::filesystem::path state_directory)
    : file_{config.file},
      cluster_{config.cluster},
      name_{self.name},
      group_{config.local.group},
      state_directory_{std::move(state_directory)},
      had_state_{has_state()},
      has_pidfd_{can_watch_processes()},
      secret_file_{secret_file(config, self)},
      next_look_{clock_now() + look_again_after} {
    if (std::error_code ignored; std::filesystem::is_regular_file(file_, ignored)) {
        changes_.emplace(std::vector{file_, secret_file_});
    }
    worker_.start([this] { return turn(); });
}

std::vector<protocol::Trouble> SelfCheck::troubles() const {
    const std::lock_guard lock{mutex_};
    return troubles_;
}

// An obstacle may also begin and end without a change of the files, as when a group or an address comes and goes.
Worker::Rest SelfCheck::turn() {
    std::vector<protocol::Trouble> found;
    if (const std::string lack = lack_of_descriptors(); !lack.empty()) {
        found.push_back({"limit_near", lack});
    } else if (changes_ && (changes_->has_new_state() || !obstacle_.empty() || clock_now() >= next_look_)) {
        obstacle_ = why_no_start();
        next_look_ = clock_now() + look_again_after;
    }
    if (!obstacle_.empty()) found.push_back({"reload_refused", "it would not start again: " + obstacle_});
    if (had_state_ && !has_state()) found.push_back({"state_deleted", ""});
    if (!has_pidfd_) found.push_back({"no_pidfd", ""});
    const std::lock_guard lock{mutex_};
    troubles_ = std::move(found);
    return {.until = clock_now() + std::chrono::seconds{1}};
}

// A disk that cannot tell is a matter for the probe of the disk.
bool SelfCheck::has_state() const {
    return ::access((state_directory_ / StateFile::file_name).c_str(), F_OK) == 0 || errno != ENOENT;
}

std::string SelfCheck::why_no_start() {
    if (std::error_code ignored; !std::filesystem::is_regular_file(file_, ignored)) {
        return file_.string() + " is no file any more";
    }
    const auto loaded = load(file_);
    const auto* config = std::get_if<Config>(&loaded);
    if (config == nullptr) return to_line(file_, std::get<ConfigErrors>(loaded).front());
    if (const ConfigErrors errors = errors_on_this_host(*config); !errors.empty())
        return to_line(file_, errors.front());
    const NodeConfig* self = config->find(name_);
    if (self == nullptr) return file_.string() + " has no node " + name_;
    if (config->cluster != cluster_) return file_.string() + " names another cluster, " + config->cluster;
    if (auto objection = KnownIds::read(state_directory_).objection(*config, *self)) return *objection;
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
    const auto keys = read_key_pair_of(*config, *self, ::geteuid());
    return std::holds_alternative<std::string>(keys) ? std::get<std::string>(keys) : "";
}

}  // namespace bellwether::node
