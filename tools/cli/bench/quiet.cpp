#include "tools/cli/bench/quiet.hpp"

#include <ctime>

#include <algorithm>
#include <fstream>
#include <thread>

#include <unistd.h>

#include "client/clock.hpp"
#include "protocol/base/params.hpp"
#include "tools/cli/bench/follower.hpp"
#include "tools/cli/bench/pause.hpp"
#include "tools/cli/status/status_reply.hpp"

namespace bellwether::bench {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::Time;

namespace {

std::chrono::duration<double> cpu_time_of(const Process& process) {
    clockid_t clock{};
    timespec time{};
    if (::clock_getcpuclockid(process.pid(), &clock) != 0 || ::clock_gettime(clock, &time) != 0) return {};
    return std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec};
}

double memory_mb_of(const Process& process) {
    std::ifstream statm{"/proc/" + std::to_string(process.pid()) + "/statm"};
    double total = 0;
    double resident = 0;
    statm >> total >> resident;
    return resident * static_cast<double>(::sysconf(_SC_PAGESIZE)) / 1e6;
}

std::vector<double> cpu_times_of(const Mesh& mesh, const std::vector<std::string>& nodes) {
    std::vector<double> seconds;
    seconds.reserve(nodes.size());
    for (const std::string& node : nodes) seconds.push_back(cpu_time_of(mesh.process(node)).count());
    return seconds;
}

// Keeps every core busy as long as it exists.
class Load {
public:
    Load() {
        for (unsigned core = 0; core < std::max(1U, std::thread::hardware_concurrency()); ++core) {
            threads_.emplace_back([](const std::stop_token& stop) {
                while (!stop.stop_requested()) {
                }
            });
        }
    }

private:
    std::vector<std::jthread> threads_;
};

// The last token of each election, as one voter knows it.
std::vector<std::uint64_t> tokens_in(const Mesh& mesh) {
    std::vector<std::uint64_t> tokens;
    if (const auto reply = cli::read_status(mesh.run_dir(mesh.voters().front()), cli::answer_timeout)) {
        for (const protocol::ElectionStatus& election : reply->status.elections) {
            tokens.push_back(election.token.value);
        }
    }
    return tokens;
}

// After a start, leaders still move to the best hosts. With a thousand elections that takes half a minute.
void await_rest(const Mesh& mesh) {
    constexpr int most_looks = 12;
    (void)mesh.settle({});
    std::vector<std::uint64_t> before;
    for (int look = 0; look < most_looks; ++look) {
        std::vector<std::uint64_t> tokens = tokens_in(mesh);
        if (!tokens.empty() && tokens == before) return;
        before = std::move(tokens);
        pause_for(2 * protocol::ElectionSettings{}.preempt_delay + 1s);
    }
}

// Throws Unsettled if the mesh has no leader any more.
std::size_t count_changes(const Mesh& mesh, Follower& follower, Leadership leadership, std::chrono::milliseconds span,
                          std::chrono::milliseconds within = patience) {
    std::size_t changes = 0;
    for (const Time end = client::now() + span; client::now() < end;) {
        const auto news = follower.next(100ms);
        if (!news || news->announcement.leader.empty() || news->announcement.token <= leadership.token) continue;
        leadership.token = news->announcement.token;
        ++changes;
    }
    return mesh.settle({}, false, within).token == leadership.token ? changes : changes + 1;
}

}  // namespace

std::vector<Figure> measure_idle(const Mesh& mesh, std::chrono::milliseconds span) {
    await_rest(mesh);
    std::vector<Figure> figures;
    struct Group {
        std::string name;
        const std::vector<std::string>& nodes;
        std::vector<double> before;
    };
    std::vector<Group> groups{{.name = "voter", .nodes = mesh.voters(), .before = {}},
                              {.name = "observer", .nodes = mesh.observers(), .before = {}}};
    const Time begin = client::now();
    for (Group& group : groups) group.before = cpu_times_of(mesh, group.nodes);
    pause_for(span);
    const double minutes = std::chrono::duration<double, std::ratio<60>>{client::now() - begin}.count();
    for (const Group& group : groups) {
        if (group.nodes.empty()) continue;
        Figure cpu{.name = "idle_" + group.name, .text = "processor time of an idle " + group.name, .unit = "s/min"};
        Figure memory{.name = "memory_" + group.name, .text = "  its memory", .unit = "MB"};
        cpu.values = cpu_times_of(mesh, group.nodes);
        for (std::size_t i = 0; i < cpu.values.size(); ++i) {
            cpu.values[i] = (cpu.values[i] - group.before[i]) / minutes;
            memory.values.push_back(memory_mb_of(mesh.process(group.nodes[i])));
        }
        figures.insert(figures.end(), {std::move(cpu), std::move(memory)});
    }
    (void)mesh.settle({});  // A daemon that has ended costs nothing, but must not count.
    return figures;
}

Figure measure_steady(const Mesh& mesh, std::chrono::milliseconds span) {
    Follower follower{mesh, {}};
    const Leadership leadership = mesh.settle({});
    const Load load;
    return {.name = "steady",
            .text = "changes of the leader while all cores are busy",
            .unit = "",
            .values = {static_cast<double>(count_changes(mesh, follower, leadership, span))}};
}

Figure measure_lease(const Plan& plan) {
    constexpr std::chrono::milliseconds within = 10s;
    const std::vector<Duration> ladder{5ms,  7ms,   10ms,  15ms,  20ms,  25ms,  35ms,   50ms,
                                       75ms, 100ms, 150ms, 200ms, 300ms, 500ms, 1000ms, 2000ms};
    const auto smallest = smallest_quiet(ladder, [&](Duration lease) {
        Plan trial = plan;
        trial.lease = lease;
        trial.heartbeat = heartbeat_for(lease);
        try {
            const Mesh mesh{trial};
            Follower follower{mesh, {}};
            return count_changes(mesh, follower, mesh.settle({}, false, within), plan.span, within) == 0;
        } catch (const Unsettled&) {
            return false;
        }
    });
    Figure figure{.name = "lease", .text = "smallest lease without a change of the leader", .unit = "ms"};
    if (smallest) figure.values = {in_ms(*smallest)};
    return figure;
}

std::optional<Duration> smallest_quiet(const std::vector<Duration>& ladder,
                                       const std::function<bool(Duration)>& is_quiet) {
    const auto found = std::ranges::partition_point(ladder, [&](Duration lease) { return !is_quiet(lease); });
    return found == ladder.end() ? std::nullopt : std::optional{*found};
}

Duration heartbeat_for(Duration lease) {
    return std::max<Duration>(1ms, std::min(protocol::Params{}.heartbeat, lease / 5));
}

}  // namespace bellwether::bench
