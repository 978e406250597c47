// What the fuzzers of a voter's port for workers and of a worker share: their mesh, their acts, and the wire.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocol/core/core.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/fuzz/session_ids.hpp"
#include "tests/fuzz/steering.hpp"

namespace bellwether::fuzz {

// The first byte of an act. Further bytes of 0 choose what an honest peer would say.
enum class VoterAct : std::uint8_t {
    worker_beats,
    worker_asks_for_vote,
    worker_asks,
    worker_floods,
    frame_comes,
    voters_beat,
    time_passes,
    session_speaks,
    limit_changes,
    worker_brings_records,
    operator_orders,
    worker_responds,
    count
};
enum class WorkerAct : std::uint8_t {
    all_answer,
    one_answers,
    votes_come,
    response_comes,
    frame_comes,
    time_passes,
    session_speaks,
    command_comes,
    roster_comes,
    records_come,
    order_comes,
    count
};

// Of node 1 among so many voters. Nodes stand in "hosts", and sessions in every other election.
[[nodiscard]] protocol::Setup mesh_with_workers(std::uint16_t voters);
[[nodiscard]] protocol::ElectionName any_election(std::uint8_t choice);  // 0 is "default".
[[nodiscard]] bool is_closed_to_workers(const protocol::ElectionName& election);
[[nodiscard]] std::uint16_t any_count(std::uint8_t choice);  // Of shards; 0 is none.
[[nodiscard]] protocol::Term term_near(protocol::Term known, std::uint8_t choice);  // 0 is the next one.
[[nodiscard]] protocol::Duration any_span(std::uint8_t choice);                    // From 1 ms to two hours.
[[nodiscard]] protocol::jobs::Moment moment_of(protocol::Time now);
[[nodiscard]] protocol::SessionEvent any_session_event(Steering& choices, const SessionIds& sessions,
                                                       protocol::Token granted, protocol::Time now);
// Up to three, encoded. Choices of 0 give one claim of the present slot of "default" by this host.
[[nodiscard]] std::vector<std::uint8_t> any_records(Steering& choices, protocol::Instance host, protocol::Time now);

// What the receiver reads of this message, in whose frame the choices may change a byte. Nothing if it is refused.
[[nodiscard]] std::optional<protocol::Message> over_the_wire(const protocol::Message& message, Steering& choices);
[[nodiscard]] std::optional<protocol::Message> any_frame(Steering& choices);  // Its length, then its bytes.
void require_that_it_travels(const protocol::Message& message);

}  // namespace bellwether::fuzz
