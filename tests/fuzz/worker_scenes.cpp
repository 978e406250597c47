#include "tests/fuzz/worker_scenes.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "protocol/base/shards.hpp"
#include "protocol/peers/voter_steps.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/fuzz/waits.hpp"
#include "tests/support/wire_messages.hpp"

namespace bellwether::fuzz {

using namespace protocol;

namespace {

std::optional<Message> decoded(std::span<const std::byte> frame) {
    Message message;
    return tests::codec.decode(frame, message) == DecodeError::none ? std::optional{message} : std::nullopt;
}

// For a service, a shard of one of two counts, or a slot.
SessionJoin any_join(std::uint8_t choice, Time now) {
    const ElectionName election = any_election(choice);
    SessionJoin join{.election = election,
                     .shards = election.view().starts_with("jobs-") ? any_count(choice / 8) : std::uint16_t{}};
    if (choice >= 128 && join.shards == 0) {
        join.once = session::Once{.per = 60s, .time = moment_of(now).time_of_day, .wait = 1s, .again = choice >= 224};
        join.once->has_default_wait = join.is_apart = choice >= 192;
    }
    return join;
}

SessionJoin any_lock(Steering& choices, Token granted) {
    const std::uint8_t of = choices.byte();
    return {.election = any_election(of),
            .priority = Priority{1},
            .is_of_package = of / 8 % 2 == 0,
            .is_lock = true,
            .is_inner = of / 16 % 2 == 1,
            .lock_call = any_lock_call(choices, granted)};
}

}  // namespace

Setup mesh_with_workers(std::uint16_t voters) {
    Setup setup{.cluster = "mesh", .self{1}, .dynamic{.candidate = Candidacy::session}};
    for (std::uint16_t id = 1; id <= voters; ++id) setup.members.push_back({.id{id}, .name = "n" + std::to_string(id)});
    setup.elections = {{ElectionName{}, setup.dynamic}, {*ElectionName::parse("hosts"), ElectionSettings{}}};
    return setup;
}

ElectionName any_election(std::uint8_t choice) {
    constexpr std::array names{"default", "default", "jobs-1", "hosts", "jobs", "jobs-0", "other"};
    return choice % 8 == 7 ? voters_election() : *ElectionName::parse(names.at(choice % 8U));
}

bool is_closed_to_workers(const ElectionName& election) {
    return election == voters_election() || election.view() == "hosts";
}

std::uint16_t any_count(std::uint8_t choice) {
    constexpr std::array<std::uint16_t, 4> counts{0, 2, 4, max_shards};
    return counts.at(choice % 4U);
}

Term term_near(Term known, std::uint8_t choice) {
    const std::array terms{known.value + 1,    known.value,        known.value + 2,  known.value + 1000,
                           known.value + 1001, known.value + 2000, std::uint64_t{0}, max_term.value};
    return {std::min(terms.at(choice % 8U), max_term.value)};
}

Duration any_span(std::uint8_t choice) {
    constexpr std::array<Duration, 8> spans{1ms, 10ms, 50ms, 150ms, 300ms, 2500ms, 61s, 2h};
    return spans.at(choice % 8U);
}

jobs::Moment moment_of(Time now) {
    return {now, jobs::TimeOfDay{10'000h + std::chrono::floor<jobs::Seconds>(now.time_since_epoch())}};
}

SessionEvent any_session_event(Steering& choices, const SessionIds& sessions, Token granted, Time now) {
    const std::uint8_t of = choices.byte();
    const SessionId session = sessions.of(of / 8U);
    switch (of % 8) {
        case 0: return {session, any_join(choices.byte(), now)};
        case 1: return {session, SessionJoin{.metadata{0x81, 0xa1, 's', 1}, .priority = Priority{choices.byte()}}};
        case 2: return {session, any_report(choices)};
        case 3: return {session, SessionRevoked{granted}};
        case 4: return {session, any_lock(choices, granted)};
        case 5: return {session, SessionResign{.exit_status = of}};
        case 6: return {session, SessionLost{}};
        default: return {session, SessionGone{}};
    }
}

std::vector<std::uint8_t> any_records(Steering& choices, Instance host, Time now) {
    constexpr std::array<jobs::Seconds, 4> ahead{0s, 60s, -1h, 24h};
    constexpr std::array reasons{"", "", "limit", "declared"};
    const jobs::TimeOfDay time = moment_of(now).time_of_day;
    std::vector<jobs::Record> records;
    for (int left = (1 + choices.byte()) % 4; left > 0; --left) {
        const std::uint8_t of = choices.byte();
        const std::uint8_t more = choices.byte();
        records.push_back({.election = any_election(of),
                           .claim{of >= 224 ? Instance{{1}, {1000}} : host, 1U + of / 8U % 4U},
                           .slot = jobs::Slot::at(time + ahead.at(more % 4U), 60s, {}),
                           .token = token_of({1}, 1),
                           .stage = static_cast<jobs::Stage>(more / 4 % 8 % 5),
                           .since = time,
                           .details{.round = more / 128U, .reason = reasons.at(more / 32U % 4U)},
                           .worker = "web"});
    }
    return jobs::encode_records(records);
}

std::optional<Message> over_the_wire(const Message& message, Steering& choices) {
    tests::Bytes frame = tests::encoded(message);
    if (const std::uint8_t place = choices.byte(); place >= 128) {
        frame.at((place - 128U) % frame.size()) = std::byte{choices.byte()};
    }
    return decoded(frame);
}

std::optional<Message> any_frame(Steering& choices) { return decoded(choices.bytes(choices.byte())); }

void require_that_it_travels(const Message& message) {
    require(decoded(tests::encoded(message)) == message, "it sends what its peer refuses, or reads as something else");
}

}  // namespace bellwether::fuzz
