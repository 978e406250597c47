// Ordinary crontab lines through the year 2026 in Berlin, with the duration and the `overdue_after` that docs/jobs.md
// advises. A line ends after 60 calls around each change of daylight saving time, unless BELLWETHER_WHOLE_YEAR is set.
#include <algorithm>
#include <cstdlib>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tests/virtual/mesh/job_cluster.hpp"

namespace bellwether::tests {
namespace {

using namespace std::chrono;
using protocol::jobs::TimeOfDay;

constexpr TimeOfDay year_begins = sys_days{2026y / 1 / 1};
constexpr TimeOfDay summer_begins = sys_days{2026y / 3 / 29} + 1h;
constexpr TimeOfDay summer_ends = sys_days{2026y / 10 / 25} + 1h;

seconds berlin_offset(TimeOfDay time) { return summer_begins <= time && time < summer_ends ? 2h : 1h; }

// One field of a crontab line: lists, ranges and steps.
std::vector<bool> cron_field(const std::string& text, unsigned first, unsigned last) {
    std::vector<bool> has(last + 1);
    std::istringstream parts{text};
    for (std::string part; std::getline(parts, part, ',');) {
        const auto number_after = [&](char mark, unsigned otherwise) {
            const std::size_t place = part.find(mark);
            return place == std::string::npos ? otherwise : static_cast<unsigned>(std::stoul(part.substr(place + 1)));
        };
        const unsigned from = part[0] == '*' ? first : static_cast<unsigned>(std::stoul(part));
        for (unsigned each = from; each <= number_after('-', part[0] == '*' ? last : from);
             each += number_after('/', 1)) {
            has[each] = true;
        }
    }
    return has;
}

// As Debian's cron: a line with a fixed hour runs once for each of its local times, also if the clock skips or repeats
// it.
std::vector<TimeOfDay> calls_of(const std::string& line) {
    std::istringstream words{line};
    std::vector<std::vector<bool>> fields;
    bool has_fixed_hour = false;
    for (const auto& [first, last] : {std::pair{0U, 59U}, {0, 23}, {1, 31}, {1, 12}, {0, 6}}) {
        std::string word;
        words >> word;
        if (fields.size() == 1) has_fixed_hour = word != "*";
        fields.push_back(cron_field(word, first, last));
    }
    const auto is_due = [&](TimeOfDay local) {
        const sys_days day = floor<days>(local);
        const year_month_day date{day};
        return fields[0][static_cast<std::size_t>((local - day) / 1min % 60)] &&
               fields[1][static_cast<std::size_t>((local - day) / 1h)] && fields[2][unsigned{date.day()}] &&
               fields[3][unsigned{date.month()}] && fields[4][weekday{day}.c_encoding()];
    };
    std::vector<TimeOfDay> calls;
    for (TimeOfDay time = year_begins + 1min; time < year_begins + days{366}; time += 1min) {
        const bool is_repeated = has_fixed_hour && summer_ends <= time && time < summer_ends + 1h;
        bool calls_now = is_due(time + berlin_offset(time)) && !is_repeated;
        for (minutes skipped{}; has_fixed_hour && time == summer_begins && skipped < 1h; ++skipped) {
            calls_now |= is_due(time + 1h + skipped);
        }
        if (calls_now) calls.push_back(time);
    }
    return calls;
}

struct CronLine {
    const char* schedule;
    seconds once_per;
    seconds longest_gap;
};

class AYearOf : public ::testing::TestWithParam<CronLine> {
protected:
    AYearOf() { mesh.declare({.overdue_after = GetParam().longest_gap + 2h}); }

    // Calls `each` when a call is due, after asking for findings at the last moment before it.
    void live(const std::function<void(const Call&)>& each, bool expects_quiet) {
        std::vector<TimeOfDay> calls = calls_of(GetParam().schedule);
        const bool is_whole = std::getenv("BELLWETHER_WHOLE_YEAR") != nullptr;
        const auto is_near = [&](std::size_t i, TimeOfDay change) {
            return std::abs(std::ranges::lower_bound(calls, change) - calls.begin() - static_cast<std::ptrdiff_t>(i)) <
                   30;
        };
        bool follows_a_call = true;
        for (std::size_t i = 0; i < calls.size() && !HasFailure(); ++i) {
            const bool is_played = is_whole || is_near(i, summer_begins) || is_near(i, summer_ends);
            const bool is_in_a_row = std::exchange(follows_a_call, is_played);
            if (!is_played) continue;
            SCOPED_TRACE(protocol::jobs::time_text(calls[i]));
            mesh.suspend_all(calls[i] - year_begins - mesh.now().time_since_epoch());
            mesh.elapse(10ms);
            EXPECT_EQ(expects_quiet && is_in_a_row ? mesh.warnings(2) : "", "");
            each({.per = GetParam().once_per, .takes = 10ms, .wait = 2s, .utc_offset = berlin_offset(calls[i])});
        }
    }

    void call_and_wait(const Call& call) {
        for (const Process* process : mesh.call_everywhere(call)) mesh.end_of(*process);
    }

    JobCluster mesh{3, /*keeps_story=*/false};
};

TEST_P(AYearOf, RunsEachCallOnceAndReportsNothing) {
    unsigned due = 0;
    live(
        [&](const Call& call) {
            call_and_wait(call);
            EXPECT_EQ(mesh.starts(), ++due);
            EXPECT_EQ(mesh.warnings(3), "");
        },
        true);
    EXPECT_GT(due, 0U);
}

TEST_P(AYearOf, FaultsHasAFindingOnAnotherHostForEachMissedRun) {
    unsigned calls = 0;
    live(
        [&](Call call) {
            const unsigned fault = calls++ % 9;
            const unsigned starts = mesh.starts();
            if (fault == 0) call.obstacle = "no such command";
            if (fault == 2) call.condition = {protocol::Health::fails, "no volume"};
            if (fault == 4) mesh.isolate(1);
            if (fault == 6) call.first = Call::First::dies;
            mesh.end_of(mesh.call(1, call));
            mesh.heal();
            mesh.elapse(500ms);
            const bool is_missed = mesh.starts() == starts;
            EXPECT_EQ(is_missed, fault % 2 == 0 && fault != 8);
            EXPECT_EQ(is_missed, !mesh.warnings(3).empty()) << fault << ": " << mesh.warnings(3);
        },
        false);
}

constexpr days day{1};
INSTANTIATE_TEST_SUITE_P(
    Crontab, AYearOf,
    ::testing::Values(
        // clang-format off
        CronLine{"*/15 * * * *", 15min, 15min},          CronLine{"*/30 * * * *", 30min, 30min},
        CronLine{"17 * * * *", 1h, 1h},                  CronLine{"5,25,45 * * * *", 20min, 20min},
        CronLine{"*/10 9-17 * * 1-5", 10min, 64h},       CronLine{"0 8-18 * * *", 1h, 14h},
        CronLine{"0 */4 * * *", 4h, 4h},                 CronLine{"30 */6 * * *", 6h, 6h},
        CronLine{"0 0,12 * * *", 12h, 12h},              CronLine{"0 7,11 * * *", 4h, 20h},
        CronLine{"0 0 * * *", day, day},                 CronLine{"0 2 * * *", day, day},
        CronLine{"30 2 * * *", day, day},                CronLine{"59 23 * * *", day, day},
        CronLine{"0 9 * * 1-5", day, 3 * day},           CronLine{"0 22 * * 1,3,5", 2 * day, 3 * day},
        CronLine{"0 6 * * 0,6", day, 6 * day},           CronLine{"47 6 * * 0", 7 * day, 7 * day},
        CronLine{"0 0 * * 1", 7 * day, 7 * day},         CronLine{"0 3 */2 * *", day, 2 * day},
        CronLine{"0 4 1,15 * *", 7 * day, 17 * day},     CronLine{"52 6 1 * *", 7 * day, 31 * day},
        CronLine{"0 5 1 1,4,7,10 *", 7 * day, 92 * day}, CronLine{"0 12 31 12 *", 7 * day, 366 * day}));
// clang-format on

}  // namespace
}  // namespace bellwether::tests
