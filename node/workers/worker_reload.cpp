#include "node/workers/worker_reload.hpp"

#include <unistd.h>

#include <utility>

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include "node/config/difference.hpp"
#include "node/config/key_table.hpp"
#include "node/workers/rosters.hpp"

namespace bellwether::node {

namespace {

constexpr std::size_t most_wait_for_reload = 64;

Config with_what_needs_no_restart(Config running, const Config& read) {
    running.nodes = read.nodes;
    for (const MeshTable& table : mesh_tables()) {
        for (const auto& key : table.keys) {
            if (key.applied_by == AppliedBy::reload) key.value.copy(read, running);
        }
    }
    return running;
}

// Without the voters, of which a file may have too many to list.
std::vector<std::string> other_differences(Config one, const Config& other) {
    one.nodes = other.nodes;
    return differences(one, other);
}

}  // namespace

WorkerReload::WorkerReload(Config running, std::string own) : running_{std::move(running)}, own_{std::move(own)} {
    reader_.start([] { return Worker::Rest{}; });
}

bool WorkerReload::ask(std::optional<Asking> asking) {
    if (waiting_.size() >= most_wait_for_reload) return false;
    if (asking) waiting_.push_back(*asking);
    again_ = true;
    if (!served_) begin();
    return true;
}

void WorkerReload::begin() {
    again_ = false;
    served_ = std::exchange(waiting_, {});
    reader_.post(
        [this, file = running_.file, secret = workers_secret_file(running_)] { results_.post(read(file, secret)); });
}

WorkerReload::Result WorkerReload::read(const std::filesystem::path& file, const std::filesystem::path& secret) {
    // Reading a pipe could block forever, and the daemon would wait for it when it exits.
    if (std::error_code ignored; std::filesystem::exists(file, ignored) && !is_regular_file(file, ignored)) {
        return file.string() + ": is not a regular file, so it cannot be read again";
    }
    auto loaded = load(file);
    if (const auto* errors = std::get_if<ConfigErrors>(&loaded)) {
        return to_line(file, errors->front()) +
               (errors->size() > 1 ? fmt::format("\nand {} more: `bellwether check` lists them", errors->size() - 1)
                                   : "");
    }
    if (!std::get<Config>(loaded).is_for_workers) {
        return file.string() + ": describes a mesh now, and this daemon is a worker: restore the file, or restart it";
    }
    auto own = read_key_pair(secret, ::geteuid());
    if (const auto* refusal = std::get_if<std::string>(&own)) return *refusal;
    return Reading{std::get<Config>(std::move(loaded)), std::get<KeyPair>(std::move(own))};
}

void WorkerReload::take(const Hands& hands) {
    std::vector<Result> results = results_.take();
    if (results.empty()) return;
    const std::vector<Asking> served = std::exchange(served_, std::nullopt).value_or(std::vector<Asking>{});
    protocol::ControlReply reply = finish(results.front(), hands);
    unseen_refusal_ = !reply.done && served.empty() ? reply.text.substr(0, reply.text.find('\n')) : "";
    for (const Asking& asking : served) {
        reply.id = asking.request;
        hands.answer(asking.caller, reply);
    }
    if (again_) begin();
}

protocol::ControlReply WorkerReload::finish(Result& result, const Hands& hands) {
    if (const auto* refusal = std::get_if<std::string>(&result)) {
        spdlog::error("{}", refusal->substr(0, refusal->find('\n')));
        spdlog::error("the configuration was read again and is refused, so nothing was changed");
        return {.id = 0, .done = false, .reason = "bad_config", .text = *refusal};
    }
    auto& [file, own] = std::get<Reading>(result);
    Config next = with_what_needs_no_restart(running_, file);
    std::vector<std::string> lines;
    if (voters_in(next) != voters_in(running_)) lines.emplace_back("this worker dials the voters of the new file");
    if (std::exchange(own_, own.public_key) != own.public_key) lines.emplace_back("this worker has a new secret key");
    if (const auto applied = other_differences(running_, next); !applied.empty()) {
        lines.push_back(fmt::format("in effect now: {}", fmt::join(applied, ", ")));
    }
    waiting_for_restart_ = other_differences(next, file);
    if (!waiting_for_restart_.empty()) {
        lines.push_back(fmt::format("in effect after a restart: {}", fmt::join(waiting_for_restart_, ", ")));
    }
    if (lines.empty()) lines.emplace_back("nothing has changed");
    for (const std::string& line : lines) spdlog::info("the configuration was read again: {}", line);
    running_ = std::move(next);
    hands.apply(std::move(own));
    return {.id = 0, .done = true, .reason = "", .text = fmt::format("{}", fmt::join(lines, "\n"))};
}

}  // namespace bellwether::node
