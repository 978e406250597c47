#include "node/self_check.hpp"

#include <unistd.h>

#include <cerrno>

#include "node/config/secret.hpp"
#include "node/config/setup.hpp"
#include "node/guard/descriptor_limit.hpp"
#include "node/os/clock.hpp"
#include "node/sessions/process_watch.hpp"

namespace bellwether::node {

namespace {

bool can_watch_processes() {
    ProcessWatch watch;
    return watch.watch(static_cast<std::uint32_t>(::getpid())) || !is_without_pidfd(errno);
}

}  // namespace

SelfCheck::SelfCheck(const Config& config, const NodeConfig& self)
    : file_{config.file}, name_{self.name}, has_pidfd_{can_watch_processes()}, secret_file_{secret_file(config, self)} {
    if (std::error_code ignored; std::filesystem::is_regular_file(file_, ignored)) {
        changes_.emplace(std::vector{file_, secret_file_});
    }
    worker_.start([this] { return turn(); });
}

std::vector<protocol::Trouble> SelfCheck::troubles() const {
    const std::lock_guard lock{mutex_};
    return troubles_;
}

// An obstacle may also end without a change of the files, as when a group is created.
Worker::Rest SelfCheck::turn() {
    std::vector<protocol::Trouble> found;
    if (const std::string lack = lack_of_descriptors(); !lack.empty()) {
        found.push_back({"limit_near", lack});
    } else if (changes_ && (changes_->has_new_state() || !obstacle_.empty())) {
        obstacle_ = why_no_start();
    }
    if (!obstacle_.empty()) found.push_back({"reload_refused", "it would not start again: " + obstacle_});
    if (!has_pidfd_) found.push_back({"no_pidfd", ""});
    const std::lock_guard lock{mutex_};
    troubles_ = std::move(found);
    return {.until = clock_now() + std::chrono::seconds{1}};
}

std::string SelfCheck::why_no_start() {
    if (std::error_code ignored; !std::filesystem::is_regular_file(file_, ignored)) {
        return file_.string() + " is no file any more";
    }
    const auto loaded = load(file_);
    const auto* config = std::get_if<Config>(&loaded);
    const ConfigErrors errors = config == nullptr ? std::get<ConfigErrors>(loaded) : errors_on_this_host(*config);
    if (!errors.empty()) return to_line(file_, errors.front());
    const NodeConfig* self = config->find(name_);
    if (self == nullptr) return file_.string() + " has no node " + name_;
    if (const std::filesystem::path secret = secret_file(*config, *self); secret != secret_file_) {
        secret_file_ = secret;
        changes_.emplace(std::vector{file_, secret_file_});
    }
    if (config->security.mode == SecurityMode::off) return "";
    const auto keys = read_key_pair_of(*config, *self, ::geteuid());
    return std::holds_alternative<std::string>(keys) ? std::get<std::string>(keys) : "";
}

}  // namespace bellwether::node
