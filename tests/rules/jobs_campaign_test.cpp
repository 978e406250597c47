// Every host calls a job in every slot, in virtual time, while random faults strike. BELLWETHER_JOB_SEEDS=N tries more
// seeds.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/support/job_mesh.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono_literals;

class JobCampaign {
public:
    explicit JobCampaign(std::uint64_t seed) : size_{seed % 4 == 0 ? 5 : 3}, mesh_{size_, seed} {
        for (int host = 1; host <= size_; ++host) mesh_.host(host).record_write = dice().between(1ms, 60ms);
        mesh_.elapse(period - 3s);
    }

    // Returns what became of the slot: "ran", or why it did not.
    std::string play_slot() {
        const std::size_t first = mesh_.calls().size();
        const int starts_before = mesh_.starts();
        is_claimant_hit_ = has_lost_majority_ = false;
        mesh_.on_claim = [this](int host) { claimants_.push_back(host); };
        claimants_.clear();
        plan_calls();
        plan_fault();
        mesh_.elapse(period);

        const int starts = mesh_.starts() - starts_before;
        EXPECT_LE(starts, 1) << "UNSAFE: the job of one slot has started twice";
        if (starts > 0) return "ran";
        for (std::size_t i = first; i < mesh_.calls().size(); ++i) {
            const std::string& end = mesh_.calls()[i].end;
            EXPECT_TRUE(!end.empty() && end != "done") << "a slot was lost in silence";
        }
        EXPECT_TRUE(is_claimant_hit_ || has_lost_majority_) << "a slot was lost without a cause";
        return is_claimant_hit_ ? "fault of the host that claimed" : "no majority";
    }

private:
    static constexpr std::chrono::seconds period = 6s;

    sim::Random& dice() { return mesh_.dice(); }
    int any_host() { return 1 + static_cast<int>(dice().below(static_cast<std::uint64_t>(size_))); }

    // Each host calls when the slot begins on its own clock.
    void plan_calls() {
        const protocol::Duration skew = dice().once_in(2) ? 2000ms : 2ms;
        for (int host = 1; host <= size_; ++host) {
            const protocol::Duration behind = dice().between(0ms, skew);
            mesh_.host(host).clock_ahead = -behind;
            const JobMesh::Call wish{
                .per = period, .takes = dice().between(2ms, 600ms), .wait = 3s, .dies_at_start = dice().once_in(20)};
            mesh_.after(behind, [this, host, wish] { mesh_.call(host, wish); });
        }
    }

    void plan_fault() {
        if (dice().once_in(3)) return mesh_.after(dice().between(0ms, 300ms), [this] { strike(any_host()); });
        mesh_.on_claim = [this](int host) {
            claimants_.push_back(host);
            if (claimants_.size() > 1) return;
            mesh_.after(dice().between(0ms, dice().once_in(2) ? 4ms : 80ms), [this, host] { strike(host); });
        };
    }

    void strike(int host) {
        const protocol::Duration lasts = dice().between(10ms, 2500ms);
        switch (dice().below(5)) {
            case 0: return crash(host, lasts);
            case 1:
                note_hit(host);
                mesh_.host(host).is_cut_off = true;
                return mesh_.after(lasts, [this, host] { mesh_.host(host).is_cut_off = false; });
            case 2: return mesh_.step(host, protocol::Command{.kind = protocol::CommandKind::drain, .hold = lasts});
            case 3: mesh_.replace_disk(host); return crash(host, 10ms);
            default:
                has_lost_majority_ = true;
                for (int each = 1; each <= size_; ++each) crash(each, each == host ? lasts : 10ms);
        }
    }

    void crash(int host, protocol::Duration lasts) {
        note_hit(host);
        mesh_.crash(host);
        mesh_.after(lasts, [this, host] { mesh_.start(host); });
    }

    void note_hit(int host) { is_claimant_hit_ |= std::count(claimants_.begin(), claimants_.end(), host) > 0; }

    int size_;
    JobMesh mesh_;
    std::vector<int> claimants_;  // These three are of the present slot.
    bool is_claimant_hit_{};
    bool has_lost_majority_{};
};

TEST(JobsUnderFaults, NoSlotRunsTwiceAndEachMissedOneHasACauseAndIsReported) {
    const char* wanted = std::getenv("BELLWETHER_JOB_SEEDS");
    const std::uint64_t seeds = wanted == nullptr ? 12 : std::stoull(wanted);
    std::map<std::string, int> slots;
    for (std::uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
        JobCampaign campaign{seed};
        for (int slot = 0; slot < 20; ++slot) {
            SCOPED_TRACE("seed " + std::to_string(seed) + ", slot " + std::to_string(slot));
            ++slots[campaign.play_slot()];
        }
    }
    for (const auto& [outcome, count] : slots) std::cout << count << " slots: " << outcome << '\n';
    EXPECT_GT(slots["ran"], slots["fault of the host that claimed"]);
}

}  // namespace
}  // namespace bellwether::tests
