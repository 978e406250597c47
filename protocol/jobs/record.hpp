// What is known of one claim of a slot, and its bytes on the wire and on disk (docs/wire.md).
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocol/jobs/slot.hpp"
#include "protocol/types.hpp"

namespace bellwether::protocol::jobs {

struct ClaimId {
    Instance host{};
    std::uint64_t number{};
    friend auto operator<=>(const ClaimId&, const ClaimId&) = default;
};

// Only the node that made a claim changes its stage, and only to a later one. So of two copies the later stage is true.
enum class Stage : std::uint8_t {
    claimed,  // The job may have started.
    withdrawn,  // The job has not started by this claim, and never will.
    started,
    interrupted,  // The job lost its lease, or its daemon was stopped.
    ended,
};

struct Record {
    ElectionName election{};
    ClaimId claim{};
    Slot slot{};
    Token token{};
    Stage stage{};
    TimeOfDay since{};  // When it reached this stage, by the clock of its host.
    std::uint8_t exit_status{};

    [[nodiscard]] bool has_started() const { return stage >= Stage::started; }
    [[nodiscard]] bool has_succeeded() const { return stage == Stage::ended && exit_status == 0; }
    friend bool operator==(const Record&, const Record&) = default;
};

// So many of the longest records fit into one message.
inline constexpr std::size_t records_per_page = 200;

[[nodiscard]] std::vector<std::uint8_t> encode_records(const std::vector<Record>& records);
// Nothing if the bytes are not a page of valid records.
[[nodiscard]] std::optional<std::vector<Record>> decode_records(std::span<const std::uint8_t> bytes);

}  // namespace bellwether::protocol::jobs
