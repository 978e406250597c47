// Decides when to dial a peer, at which address and in which way, and remembers why that has failed. An attempt ends
// with its first connection, even if ZeroMQ has made another one by then. Pure: it has no clock and no socket.
//
// In a round each address has a turn, and in its turn each way has an attempt. A pause follows each round.
//
// A stopped peer may refuse for days, and a new socket costs far more than a refused connect. So while the only
// address refuses, every other attempt lasts for some seconds, in which its socket repeats the connect at the pace of
// the rounds. The attempts between these find out whether the cause is still the same.
//
// The rounds also run beside a link that has fallen silent. That link stays until a new one has delivered a message, so
// a peer that only pauses or a network that is only slow loses nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "node/config/values.hpp"
#include "node/guard/curve.hpp"
#include "node/mesh/addresses.hpp"
#include "protocol/base/time.hpp"

namespace bellwether::node {

struct Attempt {
    std::uint64_t number{};  // Never used again, so a late report cannot be taken for one of the next attempt.
    Endpoint address;
    Way way;
    bool is_probe{};  // The peer has hung up on this way. This attempt only reads its greeting, to learn why.
    // If set, a failed connect is not reported. It is repeated after this pause, of which up to half is left out.
    std::optional<protocol::Duration> repeat_after{};
};

// What happens to an attempt. All but the first three end it.
enum class Report : std::uint8_t {
    connected,  // By TCP.
    shook_hands,
    delivered,  // A message has come. It matters only while there is a silent link.
    not_connected,
    hung_up,  // The peer has closed the connection during the handshake, and has given no reason.
    key_refused,
    other_mode,  // Only one of the two uses keys.
    same_mode,  // Only a probe says so.
    closed,  // For any other reason.
};

struct Failure {
    // A later one tells more about the peer.
    enum class Cause : std::uint8_t { unreachable, unanswered, no_protocol, hangs, other_mode, wrong_key, key_refused };

    Cause cause{};
    Attempt attempt;
    protocol::Time at{};

    [[nodiscard]] bool is_of_handshake() const { return cause >= Cause::no_protocol; }
    // A daemon runs there, and its keys do not fit ours.
    [[nodiscard]] bool is_refusal() const { return cause >= Cause::other_mode; }
};

struct Pace {
    // A pause doubles from round to round. It counts from the beginning of the round, and up to half of it is left out
    // at random.
    struct Pauses {
        protocol::Duration first{};
        protocol::Duration longest{};
    };

    protocol::Duration connect{};  // ZeroMQ ends an attempt after these two.
    protocol::Duration handshake{};
    Pauses while_away;
    Pauses while_refused;
};

class Attempts {
public:
    struct Outcome {
        bool has_failed_handshake{};
        std::optional<Failure> of_address{};  // All ways have failed there. This failure tells most.
    };

    // Nothing is dialed before take_addresses().
    Attempts(protocol::Time now, std::vector<Way> ways, const Pace& pace, std::uint32_t seed);

    // The attempt that is under way or up, and the link that it shall replace. The caller keeps these open, and no
    // other.
    [[nodiscard]] const std::optional<Attempt>& present() const { return present_; }
    [[nodiscard]] const std::optional<Attempt>& silent() const { return silent_; }
    [[nodiscard]] bool is_up() const { return is_up_ || silent_; }
    [[nodiscard]] bool is_dialing() const { return !is_up_; }  // Also beside a silent link.
    [[nodiscard]] const Attempt& link() const { return silent_ ? *silent_ : *present_; }  // Only while it is up.

    // Ignores the report unless it is of one of these two.
    Outcome hear(protocol::Time now, std::uint64_t attempt, Report report);

    // The end of the attempt or of the pause. A link that is not up always has one, if it has an address and a way.
    [[nodiscard]] protocol::Time deadline() const { return deadline_; }
    Outcome keep_deadline(protocol::Time now);

    // The link has fallen silent, and may be dead. Does nothing unless it is up.
    void doubt(protocol::Time now);

    // Gives up all attempts, even one that is up, and dials again at that time.
    void begin_anew(protocol::Time now, protocol::Time at);

    // The hosts to which the peer's endpoint leads now.
    void take_addresses(protocol::Time now, const std::vector<std::string>& hosts, std::uint16_t port);
    // The peer has another endpoint. A link that is up stays where it is.
    void move_to(protocol::Time now, const std::vector<std::string>& hosts, std::uint16_t port);
    // A link that is up stays if its way is among these, unless it is encrypted and our own key has changed.
    void change_ways(protocol::Time now, std::vector<Way> ways, bool own_key_changed);
    void set_pace(const Pace& pace) { pace_ = pace; }

    [[nodiscard]] const Addresses& addresses() const { return addresses_; }
    [[nodiscard]] bool has_ways() const { return !ways_.empty(); }
    [[nodiscard]] protocol::Time down_since() const { return down_since_; }
    // Of the last failures at each address, the one that tells most. It means nothing while the link is up.
    [[nodiscard]] const std::optional<Failure>& failure() const { return failure_; }

private:
    void return_to_silent();
    void begin_round(protocol::Time now);
    void dial(protocol::Time now);
    void probe(protocol::Time now);
    void go_up();
    void drop(protocol::Time now);
    [[nodiscard]] Failure::Cause cause_of(protocol::Time now, Report end) const;
    [[nodiscard]] bool has_lasted(protocol::Time now, protocol::Duration timeout) const;
    Outcome fail(protocol::Time now, Failure::Cause cause);
    void remember(const Failure& failure);
    void pause(protocol::Time now);

    Addresses addresses_;
    std::vector<Way> ways_;
    Pace pace_;
    std::minstd_rand dice_;

    std::optional<Attempt> present_;
    std::uint64_t last_number_ = 0;
    protocol::Time began_{};  // The present attempt.
    bool is_connected_ = false;
    bool is_up_ = false;  // The present attempt.
    protocol::Time deadline_ = protocol::never;

    std::optional<Attempt> silent_;

    protocol::Time round_began_{};
    std::size_t addresses_tried_ = 0;  // In this round.
    std::size_t first_way_ = 0;  // The one that worked last.
    std::size_t ways_tried_ = 0;  // In this turn.
    std::optional<Failure> of_turn_;
    protocol::Duration pause_{};  // The last one since the link was up.
    std::optional<protocol::Duration> repeat_after_;  // For the attempt that follows this pause.

    protocol::Time down_since_;
    std::optional<Failure> failure_;
};

}  // namespace bellwether::node
