#include "tools/cli/bench/mesh.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iterator>
#include <optional>
#include <system_error>

#include <sys/un.h>

#include "client/clock.hpp"
#include "protocol/base/run_directory.hpp"
#include "tools/cli/bench/pause.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/options/daemon_options.hpp"
#include "tools/cli/status/status_reply.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::bench {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

namespace {

constexpr std::chrono::milliseconds look_interval = 20ms;
constexpr std::uintmax_t room_needed = 10'000'000;  // For the states and logs of a large mesh.

[[noreturn]] void refuse_place(const std::string& reason) {
    throw cli::Failure{cli::exit_no, reason + ". Choose another directory for the files of the mesh with TMPDIR"};
}

std::string end_of(const fs::path& file) {
    constexpr std::size_t most = 2000;
    std::ifstream stream{file};
    const std::string text{std::istreambuf_iterator<char>{stream}, {}};
    return text.size() > most ? text.substr(text.find('\n', text.size() - most) + 1) : text;
}

// What a voter says of the leader, or why the mesh is not yet as it should be.
std::expected<Leadership, std::string> leadership_in(const protocol::Status& status,
                                                     const protocol::ElectionName& election, bool processes) {
    if (status.linked < status.voters) return std::unexpected{"does not hear all voters vote"};
    const protocol::ElectionStatus* seen = status.find(election);
    if (seen == nullptr || seen->leader == protocol::nobody) return std::unexpected{"knows no leader"};
    if (processes && seen->sessions == 0) return std::unexpected{"has no process that could lead"};
    return Leadership{.leader = status.name_of(seen->leader), .token = seen->token};
}

}  // namespace

Directory::Directory() {
    const char* chosen = std::getenv("TMPDIR");
    const fs::path base = chosen == nullptr || *chosen == '\0' ? "/tmp" : chosen;
    std::error_code unknown;
    if (const auto space = fs::space(base, unknown); !unknown && space.available < room_needed) {
        refuse_place(base.string() + " has less than 10 MB left");
    }
    std::string name = (base / "bellwether-bench.XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr) {
        refuse_place("cannot make a directory in " + base.string() + ": " + std::strerror(errno));
    }
    path_ = name;
}

Directory::~Directory() {
    std::error_code ignored;
    fs::remove_all(path_, ignored);
}

Mesh::Mesh(const Plan& plan)
    : daemon_{plan.daemon}, config_{plan.config.empty() ? directory_.path() / "mesh.toml" : plan.config} {
    if (plan.config.empty()) std::ofstream{config_} << configuration_of(plan, free_ports(2 * plan.voters));
    const node::Config config = cli::load_config(config_.string());
    cluster_ = config.cluster;
    lease_ = config.params.lease;
    for (const node::NodeConfig& node : config.nodes) {
        const fs::path socket = run_dir(node.name) / protocol::control_socket;
        if (socket.native().size() >= sizeof(sockaddr_un::sun_path)) {
            refuse_place("the path " + socket.string() + " is too long for a socket");
        }
        (node.is_voter() ? voters_ : observers_).push_back(node.name);
        if (node.is_voter() && node.priority.value > 0) candidates_.push_back(node.name);
    }
    for (const node::NodeConfig& node : config.nodes) start(node.name);
}

fs::path Mesh::run_dir(const std::string& node) const { return directory_.path() / "run" / cluster_ / node; }
fs::path Mesh::log(const std::string& node) const { return directory_.path() / (node + ".log"); }

void Mesh::start(const std::string& node) {
    const fs::path& base = directory_.path();
    processes_.erase(node);  // The old one holds the lock of the state.
    processes_[node] =
        std::make_unique<Process>(std::vector<std::string>{daemon_, config_, "--node", node, "--state-dir",
                                                           base / "state", "--run-dir", base / "run"},
                                  log(node));
}

Leadership Mesh::settle(const protocol::ElectionName& election, bool processes,
                        std::chrono::milliseconds within) const {
    within += std::chrono::ceil<std::chrono::milliseconds>(4 * lease_);
    std::string hindrance;
    for (const protocol::Time end = client::now() + within; client::now() < end; pause_for(look_interval)) {
        require_life();
        auto seen = look(election, processes);
        if (seen) return *seen;
        hindrance = seen.error();
    }
    throw Unsettled{"no steady leader within " + std::to_string(within / 1s) + " s: " + hindrance};
}

std::expected<Leadership, std::string> Mesh::look(const protocol::ElectionName& election, bool processes) const {
    std::optional<Leadership> agreed;
    for (const std::string& node : voters_) {
        const auto answer = cli::read_status(run_dir(node), cli::answer_timeout);
        if (!answer) return std::unexpected{answer.error().text};
        const bool needs_process = processes && std::ranges::contains(candidates_, node);
        const auto leadership = leadership_in(answer->status, election, needs_process);
        if (!leadership) return std::unexpected{node + " " + leadership.error()};
        if (agreed.value_or(*leadership) != *leadership) return std::unexpected{node + " names another leader"};
        agreed = *leadership;
    }
    return *agreed;
}

void Mesh::require_life() const {
    for (const auto& [node, process] : processes_) {
        if (!process->has_ended()) continue;
        const std::string said = end_of(log(node));
        cli::complain("bellwether: the daemon of " + node + " has ended; " +
                      (said.empty() ? "its log is empty" : "the end of its log:\n" + said));
        throw cli::Failure{cli::exit_no, ""};
    }
}

}  // namespace bellwether::bench
