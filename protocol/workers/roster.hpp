// What a worker's file leaves out, and any voter supplies: the voters, the timing and the election tables. No safety
// rule depends on it: the list of voters and each voter's lease come with the answers. docs/internals/wire.md has the
// two frames.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/decode_error.hpp"
#include "protocol/base/params.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

inline constexpr std::size_t max_roster_frame = std::size_t{4} << 20U;  // As large as the file of a mesh may be.

struct RosterVoter {
    NodeId id{};
    std::string name{};
    Priority priority{1};
    std::string host{};  // Where workers connect. Empty, with port 0, if the file gives it no port for them.
    std::uint16_t port{};
    std::vector<std::string> public_keys{};  // Z85.
    std::vector<std::uint8_t> metadata{};
    friend bool operator==(const RosterVoter&, const RosterVoter&) = default;
};

// Voters with the same file have the same roster, so `ElectionSettings::priority` does not travel.
struct Roster {
    std::string cluster{};
    std::uint64_t config_hash{};
    Params params{};
    Duration session_timeout = 10s;
    ElectionSettings dynamic{};
    std::vector<std::pair<ElectionName, ElectionSettings>> elections{};  // "default" is the first.
    std::vector<RosterVoter> voters{};  // Sorted by id. Those that join and those that depart are among them.
};

// Names the content of a roster; 0: none.
using RosterDigest = Strong<struct RosterDigestTag, std::uint64_t>;

// Worker -> voter.
struct RosterQuestion {
    RosterDigest known{};  // What the worker has from this voter.
};

// Voter -> worker.
struct RosterAnswer {
    NodeId sender{};
    MeshId mesh{};
    RosterDigest digest{};
    std::optional<Roster> roster{};  // Nothing if the question had this digest.
};

// Neither frame is refused for its cluster: so a worker with a wrong name of the cluster learns the right one.
void write_question(std::string_view cluster, const RosterQuestion& question, std::vector<std::byte>& frame);
// Nothing for any other frame, which costs only a look at its first bytes.
[[nodiscard]] std::optional<RosterQuestion> read_question(std::span<const std::byte> frame);

// Encodes the roster of one voter once, and answers questions with it.
class RosterWriter {
public:
    RosterWriter(const Roster& roster, NodeId sender);

    // `mesh` is that of the voter's heartbeats. The frame is valid until the next call.
    [[nodiscard]] std::span<const std::byte> answer(const RosterQuestion& question, MeshId mesh);
    [[nodiscard]] RosterDigest digest() const { return digest_; }

private:
    std::uint64_t cluster_;
    NodeId sender_;
    std::vector<std::byte> content_;
    RosterDigest digest_;
    std::vector<std::byte> frame_;
};

// Returns `type` for any other frame. A roster that it accepts keeps the rules of a configuration file, has a voter,
// and has names, hosts and keys that are safe to print and to use.
[[nodiscard]] DecodeError read_answer(std::span<const std::byte> frame, RosterAnswer& answer);

}  // namespace bellwether::protocol
