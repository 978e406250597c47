#include "node/dev_node.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <ranges>
#include <stdexcept>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "node/config/socket_address.hpp"
#include "node/exit_status.hpp"
#include "node/os/path_as_argument.hpp"
#include "protocol/base/run_directory.hpp"

namespace bellwether::node {

namespace {

// Above the ports that `init` writes, and below those of outgoing connections.
constexpr std::uint16_t first_dev_port = 7901;
constexpr std::uint16_t last_dev_port = 7999;

// The lease is long enough for a laptop that compiles meanwhile.
constexpr const char* dev_config = R"(# bellwetherd --dev writes this file at each start.
cluster = "dev"

[timing]
lease = "1s"

[[node]]
name = "dev"
id = 1
heartbeat = "tcp://127.0.0.1:{}"
vote = "tcp://127.0.0.1:{}"
)";

std::filesystem::path usual_base(const Surroundings& surroundings) { return protocol::dev_base(surroundings.uid); }

// This node always leads, so a program must not find it where it looks for another daemon.
std::filesystem::path make_own_run_base(const Surroundings& surroundings, const std::filesystem::path& named) {
    namespace fs = std::filesystem;
    fs::path base = run_base_of({.state = {}, .run = named}, surroundings);
    const fs::path real = fs::weakly_canonical(base);
    const auto signs = protocol::signs_of_real_mesh(surroundings.uid, surroundings.xdg_runtime_dir);
    std::vector<fs::path> searched{std::from_range, signs};
    searched.push_back(usual_base(surroundings));
    for (const fs::path& place : searched) {
        if (std::ranges::mismatch(place, real).in1 != place.end()) continue;
        throw WrongCall(fmt::format("programs look for another daemon in {}: give --dev a --run-dir outside of that",
                                    place.string()));
    }
    fs::create_directories(base);
    return base;
}

}  // namespace

// The socket is bound without SO_REUSEADDR, which fails if any other socket has the port. It gets the option
// afterwards, so that the node can listen there.
DevNode::HeldPort DevNode::hold_free_port() {
    for (std::uint16_t port = first_dev_port; port <= last_dev_port; ++port) {
        const auto address = socket_address({"127.0.0.1", port}, SOCK_STREAM);
        Descriptor holder{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
        const int yes = 1;
        if (address && ::bind(holder.get(), address->ai_addr, address->ai_addrlen) == 0 &&
            ::setsockopt(holder.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0) {
            return {.number = port, .holder = std::move(holder)};
        }
    }
    throw std::runtime_error(
        fmt::format("--dev needs two free ports from {} to {} on 127.0.0.1", first_dev_port, last_dev_port));
}

DevNode::DevNode(const Surroundings& surroundings, const std::filesystem::path& run_dir)
    : surroundings_{surroundings},
      run_base_{run_dir.empty() ? usual_base(surroundings) / "run" : make_own_run_base(surroundings, run_dir)},
      base_{run_dir.empty() ? usual_base(surroundings) : run_base_ / "dev-files"},
      is_first_start_{claim_private_directory(base_, surroundings.uid, "remove it")},
      lock_{base_, "a node runs with --dev already, so give this one a --run-dir of its own:"},
      heartbeat_{hold_free_port()},
      vote_{hold_free_port()} {
    std::ofstream file{config()};
    file << fmt::format(dev_config, heartbeat_.number, vote_.number) << std::flush;
    if (!file) throw std::system_error(errno, std::generic_category(), "cannot write " + config().string());
}

std::string DevNode::why_hidden() const {
    if (base_ != usual_base(surroundings_)) return "Programs find it only with the variable below.\n";
    for (const std::string& sign : protocol::signs_of_real_mesh(surroundings_.uid, surroundings_.xdg_runtime_dir)) {
        if (std::error_code error; !std::filesystem::exists(sign, error) && !error) continue;
        return fmt::format(
            "Programs do not find it by themselves, because {} belongs to a real mesh. Set the variable below, or "
            "remove that if the mesh is gone for good.\n",
            sign);
    }
    return "";
}

std::string DevNode::welcome() const {
    const std::string text = "This is one node for development; it knows no other host. Ctrl-C stops it.\n";
    const std::string why_hidden = this->why_hidden();
    const std::string first_step =
        why_hidden.empty() ? "" : fmt::format("  export BELLWETHER_RUN_DIR={}\n", path_as_argument(run_base_));
    return text + why_hidden + "Try in other terminals. Start `run` in two of them, and then stop the first:\n\n" +
           first_step +
           "  bellwether run --election jobs -- sh -c 'echo leading; sleep 600'\n"
           "  bellwether status\n\n";
}

}  // namespace bellwether::node
