#include "tests/virtual/sim/story_workers.hpp"

#include <algorithm>
#include <string>

#include "protocol/workers/names.hpp"
#include "tests/virtual/sim/plan_workers.hpp"

namespace bellwether::sim {

using namespace protocol;

void read_worker(StoryLine& line, Plan& plan) {
    constexpr std::int64_t most_hosts = 31;  // A split names them by bits.
    const auto host = static_cast<std::int64_t>(plan.hosts() + 1);
    if (line.number("the worker", 1, most_hosts) != host) {
        line.refuse("workers are numbered after the nodes; the next one is worker " + std::to_string(host));
    }
    WorkerPlan& worker = plan.workers.emplace_back(plain_worker("w" + std::to_string(host), {}));
    worker.host.clock_shows = Time{1h * host};
    while (!line.is_over()) {
        const std::string word = line.word("a word");
        if (word == "name") {
            std::string& name = worker.host.setup.members.front().name;
            name = line.word("the name");
            if (!is_worker_name(name)) line.refuse("the name of a worker has 1 to 63 of a-z A-Z 0-9 . _ -");
        } else if (word == "after") {
            worker.host.starts_after = std::max(line.span(word), Duration{});
        } else if (word == "ppm") {
            worker.host.clock_ppm = line.number(word, -10'000, 10'000);
        } else if (word == "file") {
            worker.file = {line.node(plan.nodes.size())};
            while (line.has_number()) worker.file.push_back(line.node(plan.nodes.size()));
        } else if (word == "sub") {
            worker.host.has_subscriber = true;
        } else if (word == "new_names") {
            worker.takes_new_names = true;
        } else if (word == "twin") {
            worker.is_twin = true;
            worker.host.clock_shows = Time{1h};  // Pods on one machine have one clock.
        } else {
            line.refuse("a worker has no \"" + word +
                        "\", but: name after ppm file, each with its value, and: sub twin new_names");
        }
    }
}

void check_fault_of_worker(const StoryLine& line, const Plan& plan, const Fault& fault) {
    static constexpr FaultKind of_nodes[] = {FaultKind::slow_disk,    FaultKind::stall_disk, FaultKind::fail_disk,
                                             FaultKind::wipe,         FaultKind::restore,    FaultKind::refuse,
                                             FaultKind::reconfigure,  FaultKind::new_voters, FaultKind::reprioritise,
                                             FaultKind::worker_limit, FaultKind::roll};
    if (plan.is_about_workers(fault) && std::ranges::count(of_nodes, fault.kind) > 0) {
        line.refuse("this fault is for nodes, and names a worker");
    }
}

}  // namespace bellwether::sim
