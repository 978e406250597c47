#include "tests/fuzz/waits.hpp"

#include <array>

namespace bellwether::fuzz {

using namespace protocol;

namespace {

ElectionName lock_name(unsigned choice) {
    constexpr std::array names{"default", "jobs", "other"};
    return *ElectionName::parse(names.at(choice % names.size()));
}

std::uint32_t age_ms(unsigned choice) {
    constexpr std::array<std::uint32_t, 4> ages{0, 5'000, 60'000, 86'400'000};
    return ages.at(choice % ages.size());
}

}  // namespace

void add_waits(Heartbeat& heartbeat, Steering& choices) {
    const unsigned of = choices.byte();
    for (unsigned left = of % 4; left > 0; --left) {
        const unsigned names = choices.byte();
        const unsigned ages = choices.byte();
        heartbeat.lock_waits.push_back({.held = lock_name(names),
                                        .wanted = lock_name(names / 3),
                                        .is_endless = names < 128,
                                        .host = ages < 128 ? "" : "web",
                                        .pid = ages / 16,
                                        .since_ms = age_ms(ages),
                                        .seen_ms = age_ms(ages / 4)});
    }
    if (of < 128) return;
    // One of the states is that of a later release.
    const auto state = static_cast<TroubleState>(of / 4 % 6);
    const std::uint32_t left_s = state == TroubleState::plain ? 0 : of % 2 * UINT32_MAX;
    heartbeat.report.troubles.push_back({code_of_waiting_stop(), "the lock \"jobs\"", state, left_s});
}

LockCall any_lock_call(Steering& choices, Token granted) {
    const unsigned of = choices.byte();
    LockCall call{.is_endless = of < 128};
    for (unsigned left = of % 3; left > 0; --left) {
        const unsigned outer = choices.byte();
        call.around.push_back({lock_name(outer), outer < 192 ? granted : Token{1}, outer / 3 % 2 == 0});
    }
    return call;
}

SessionAlive any_report(Steering& choices) {
    const std::uint8_t of = choices.byte();
    SessionAlive report;
    if (of % 2 == 1) report.exit_status = of / 64;
    if (of / 2 % 2 == 1) report.stopped_command = of / 128U * SessionAlive::unknown_pid;
    return report;
}

}  // namespace bellwether::fuzz
