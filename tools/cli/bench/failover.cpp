#include "tools/cli/bench/failover.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/clock.hpp"
#include "client/control.hpp"
#include "tools/cli/bench/follower.hpp"
#include "tools/cli/bench/pause.hpp"
#include "tools/cli/bench/witness.hpp"

namespace bellwether::bench {

using namespace std::chrono_literals;
using protocol::Time;

namespace {

// `bellwether run` on each voter that may lead, with a command that does nothing.
class Runs {
public:
    Runs(const Mesh& mesh, const protocol::ElectionName& election) : mesh_{mesh}, election_{election} {
        for (const std::string& node : mesh.candidates()) start(node);
    }
    void start(const std::string& node) {
        runs_[node] = std::make_unique<Process>(
            std::vector<std::string>{std::filesystem::read_symlink("/proc/self/exe"), "run", "--election",
                                     election_.str(), "--run-dir", mesh_.run_dir(node), "--restart", "--", "sleep",
                                     "infinity"},
            mesh_.log(node));
    }
    [[nodiscard]] const Process& on(const std::string& node) const { return *runs_.at(node); }

private:
    const Mesh& mesh_;
    protocol::ElectionName election_;
    std::map<std::string, std::unique_ptr<Process>> runs_;
};

struct Change {
    Time ended;  // The first announcement that does not name the old leader.
    Time begun;  // The first one that names the next.
    protocol::Reason reason{};
};

Change await_change(Follower& follower, const Leadership& old, protocol::Duration within) {
    std::optional<Time> ended;
    for (const Time end = client::now() + within; client::now() < end;) {
        const auto news = follower.next(100ms);
        if (!news) continue;
        const protocol::Announcement& said = news->announcement;
        if (said.leader == old.leader && said.token == old.token) continue;
        if (!ended) ended = news->received;
        if (!said.leader.empty() && said.token > old.token)
            return {.ended = *ended, .begun = news->received, .reason = said.reason};
    }
    throw Unsettled{"no other node leads within " + std::to_string(within / 1s) + " s after " + old.leader};
}

class Failover {
public:
    Failover(Mesh& mesh, Loss loss) : mesh_{mesh}, loss_{loss} {
        if (loss == Loss::session) runs_ = std::make_unique<Runs>(mesh, election());
    }

    [[nodiscard]] protocol::ElectionName election() const {
        return loss_ == Loss::session ? *protocol::ElectionName::parse("bench-run") : protocol::ElectionName{};
    }
    [[nodiscard]] Leadership settle() const { return mesh_.settle(election(), loss_ == Loss::session); }

    void strike(const std::string& leader) {
        switch (loss_) {
            case Loss::crash: return mesh_.process(leader).send(SIGKILL);
            case Loss::stop: return mesh_.process(leader).send(SIGTERM);
            case Loss::session: return runs_->on(leader).send(SIGKILL);
            case Loss::transfer: return transfer_from(leader);
        }
    }

    void repair(const std::string& leader) {
        if (loss_ == Loss::transfer) return answer_.wait();
        if (loss_ == Loss::session) return runs_->start(leader);
        for (const Time end = client::now() + patience; !mesh_.process(leader).has_ended(100ms);) {
            throw_if_interrupted();
            if (client::now() > end) throw Unsettled{leader + " does not end"};
        }
        mesh_.start(leader);
    }

private:
    // In a thread of its own, as the answer comes only after the change.
    void transfer_from(const std::string& leader) {
        const auto& nodes = mesh_.candidates();
        const auto place = std::ranges::find(nodes, leader);
        const std::string& next = place + 1 < nodes.end() ? *(place + 1) : nodes.front();
        answer_ = std::async(std::launch::async, [run_dir = mesh_.run_dir(leader), next] {
            (void)client::ask(run_dir, {.id = 1, .type = "transfer", .election = {}, .target = next, .hold = 1ms},
                              patience);
        });
    }

    Mesh& mesh_;
    Loss loss_;
    std::unique_ptr<Runs> runs_;
    std::future<void> answer_;
};

std::vector<Figure> figures_of(Loss loss) {
    switch (loss) {
        case Loss::crash: return {{.name = "crash", .text = "next leader after kill -9", .unit = "ms"}};
        case Loss::stop:
            return {{.name = "stop", .text = "next leader after SIGTERM", .unit = "ms"},
                    {.name = "stop_gap", .text = "  of that, no leader", .unit = "ms"}};
        case Loss::session: return {{.name = "session", .text = "next leader after kill -9 of `run`", .unit = "ms"}};
        case Loss::transfer: break;
    }
    return {{.name = "transfer", .text = "next leader after a transfer", .unit = "ms"},
            {.name = "transfer_gap", .text = "  of that, no leader", .unit = "ms"}};
}

}  // namespace

std::vector<Figure> measure_failover(Mesh& mesh, const Plan& plan, Loss loss) {
    std::vector<Figure> figures = figures_of(loss);
    Figure& whole = figures.front();
    Failover failover{mesh, loss};
    Follower follower{mesh, failover.election()};
    Witness witness;
    for (std::size_t round = 1; whole.values.size() < plan.rounds && round <= 2 * plan.rounds; ++round) {
        const Leadership old = failover.settle();
        // In each round at another moment between two heartbeats.
        pause_for(plan.heartbeat * (round % 10) / 10);
        follower.forget();
        (void)witness.take_stall();
        const Time struck = client::now();
        failover.strike(old.leader);
        const Change change = await_change(follower, old, patience + mesh.lease());
        const protocol::Duration stall = witness.take_stall();
        if (change.reason == protocol::Reason::preempted) {
            // A node with a higher priority took over just then, so this tells nothing.
        } else if (is_too_long(stall, change.begun - struck)) {
            whole.left_out.push_back({.round = round, .stood_still = stall});
        } else {
            whole.values.push_back(in_ms(change.begun - struck));
            if (figures.size() > 1) figures.back().values.push_back(in_ms(change.begun - change.ended));
        }
        failover.repair(old.leader);
    }
    return figures;
}

}  // namespace bellwether::bench
