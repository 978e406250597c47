// The stories of stories/ once more, each time a little otherwise. They are about moments at which elections, leases
// and lives touch, and near such a moment there is more to find than anywhere else.
#include <algorithm>
#include <string>
#include <utility>

#include "tests/virtual/sim/random.hpp"
#include "tests/virtual/sim/story_files.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

class Variation {
public:
    Variation(Plan& plan, Random& dice) : plan_{plan}, dice_{dice}, rate_{dice.one_of(rates)} {}

    void vary() {
        for (ProcessPlan& process : plan_.processes) {
            if (happens()) process.starts_after = shifted(process.starts_after);
            if (process.lives && happens()) process.lives = shifted(*process.lives);
        }
        for (NodePlan& node : plan_.nodes) vary(node);
        for (const Fault& fault : std::exchange(plan_.faults, {})) add(fault);
        if (dice_.once_in(3)) add_another();
        plan_.sort_faults();
    }

private:
    static constexpr std::uint64_t rates[] = {500, 1'500, 4'000};  // Of ten thousand.

    bool happens() { return dice_.in_ten_thousand(rate_); }
    bool rarely_happens() { return dice_.in_ten_thousand(rate_ / 4); }
    NodeId any_node() { return {static_cast<std::uint16_t>(dice_.between(1, plan_.nodes.size()))}; }

    Duration shifted(Duration time) {
        static constexpr Duration steps[] = {-300ms, -100ms, -50ms, 50ms, 100ms, 300ms};
        const std::uint64_t how = dice_.below(20);
        if (how < 10) {
            time += dice_.between(Duration{}, 10ms) - 5ms;
        } else if (how < 16) {
            time += dice_.between(Duration{}, 120ms) - 60ms;
        } else if (how < 19) {
            time += dice_.one_of(steps);
        } else {
            time = time * static_cast<std::int64_t>(dice_.between(3, 30)) / 10;
        }
        return std::max<Duration>(time, 50us);
    }

    void vary(NodePlan& node) {
        static constexpr Duration leases[] = {200ms, 250ms, 400ms, 600ms, 800ms, 1s};
        if (node.setup.params.lease == Params{}.lease && rarely_happens())
            node.setup.params.lease = dice_.one_of(leases);
        if (node.clock_ppm == 0 && rarely_happens()) node.clock_ppm = dice_.once_in(2) ? 9'900 : -9'900;
    }

    void add(Fault fault) {
        if (happens()) fault.at = TrueTime{} + shifted(fault.at.time_since_epoch());
        if (happens()) fault.lasts = shifted(fault.lasts);
        if (rarely_happens()) fault.a = any_node();
        if (fault.b != nobody && rarely_happens()) fault.b = any_node();
        if (fault.a == fault.b || rarely_happens()) return;
        plan_.faults.push_back(fault);
        if (!rarely_happens()) return;
        fault.at = TrueTime{} + shifted(fault.at.time_since_epoch());
        plan_.faults.push_back(fault);
    }

    void add_another() {
        static constexpr FaultKind kinds[] = {FaultKind::kill, FaultKind::wipe, FaultKind::cut, FaultKind::cut,
                                              FaultKind::stall_disk};
        Fault fault{.kind = dice_.one_of(kinds), .a = any_node(), .b = any_node()};
        fault.at = TrueTime{} + dice_.between(Duration{}, plan_.end.time_since_epoch());
        fault.lasts = fault.kind == FaultKind::cut          ? dice_.between(5ms, 500ms)
                      : fault.kind == FaultKind::stall_disk ? Duration{290ms}
                                                            : Duration{1ms};
        fault.votes = fault.kind != FaultKind::cut || dice_.once_in(2);
        fault.holds = !fault.votes;
        if (fault.a != fault.b) plan_.faults.push_back(fault);
    }

    Plan& plan_;
    Random& dice_;
    std::uint64_t rate_;
};

// Another story in the folder takes some seeds from each, and leaves the others where they are.
const Story& story_for(const Options& options) {
    const std::uint64_t seed = options.seed;
    const auto rank = [&](const Story& story) { return Random::stream(seed, fingerprint(name_of(story))).next(); };
    const Story* best = nullptr;
    for (const auto& story : all_stories()) {
        const bool is_long = story->plan.end > TrueTime{} + 100s;
        if (is_long || !story->plan.breaks.empty()) continue;  // A limit that is shown is broken again.
        if (!story->plan.workers.empty() && !options.has_workers) continue;
        if (best == nullptr || rank(*story) > rank(*best)) best = story.get();
    }
    if (best == nullptr) throw BadStory{"there are no stories to vary"};
    return *best;
}

}  // namespace

Plan plan_variation(const Options& options) {
    const Story& story = story_for(options);
    Random dice = Random::stream(options.seed, static_cast<std::uint64_t>(options.mix));
    Plan plan = story.plan;
    plan.options = options;
    plan.about = "a variation of " + std::string{name_of(story)};
    plan.replaces_disks_at_will = false;
    plan.sayings.clear();
    plan.keeps_lease_from.reset();
    plan.shards_rest_from.reset();
    plan.work_goes_on_from.reset();
    plan.expects_at_once = false;
    plan.expectation = {.since = plan.end + 1s};
    Variation{plan, dice}.vary();
    return plan;
}

}  // namespace bellwether::sim
