// The sessions of one stream of /lead: a single one, or one for each shard of a set. Pure: it has no lock, clock or
// socket. Each call is an event, and returns the actions to perform, in this order. docs/http.md, "Lead" and "Shards".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "protocol/base/time.hpp"
#include "protocol/base/types.hpp"
#include "protocol/messages/session_messages.hpp"

namespace bellwether::node {

class Seats {
public:
    // The number of a shard; 0 if the stream has no shards.
    using Place = std::uint16_t;

    // Tell the node this, in the name of the session.
    struct Say {
        Place place{};
        protocol::session::FromProcess message{};
        bool hides_pid{};  // So the session is not challenged: its process may be gone before it could answer.
    };
    // Answer the challenge, if the pid is still that of the process that connected.
    struct Prove {
        Place place{};
        std::uint64_t nonce{};
    };
    // Write a line to the stream.
    struct WriteMessage {
        protocol::session::FromNode message{};
        std::optional<Place> shard{};
    };
    struct WriteExtension {
        std::vector<Place> shards{};
        protocol::Time valid_until{};
        protocol::Time clock{};
    };
    struct WriteNoRoom {
        std::string why{};
    };
    struct WriteAlive {};
    struct EndStream {};
    using Action = std::variant<Say, Prove, WriteMessage, WriteExtension, WriteNoRoom, WriteAlive, EndStream>;
    using Actions = std::vector<Action>;

    // What a process reports when it acts with a token no more.
    struct Outcome {
        std::optional<std::uint8_t> status{};  // The work has ended by itself.
        bool is_unused{};  // The work has not begun.
        bool is_stuck{};
        bool is_busy{};  // Earlier work of the shard still runs.
        protocol::Duration killed_after{};  // As in session::Revoked.
        protocol::Overrun overrun{};
    };

    // There must be no objection to the shards of the campaign. `stuck_after` is as in session::Alive.
    explicit Seats(protocol::session::Campaign campaign, protocol::Duration stuck_after = {});

    [[nodiscard]] const protocol::session::Campaign& campaign() const { return campaign_; }
    [[nodiscard]] bool has_shards() const { return campaign_.shards != 0; }
    [[nodiscard]] Place size() const { return static_cast<Place>(seats_.size()); }
    [[nodiscard]] std::optional<Place> place_of(const protocol::ElectionName& election) const;
    // The token that was granted last; 0 if none was, or if the process has given it up.
    [[nodiscard]] protocol::Token token_at(Place place) const { return seats_.at(place).token; }
    [[nodiscard]] bool wants_flush() const { return !unwritten_.shards.empty(); }

    // From the process, which has proved who it is. open() comes first, and once.
    [[nodiscard]] Actions open(protocol::Time now);
    [[nodiscard]] Actions stop(protocol::Time now, Place place, const Outcome& outcome);  // The seat has a token.
    [[nodiscard]] Actions stand_again(protocol::Time now, Place place);  // Earlier work has ended.
    [[nodiscard]] Actions leave();  // It begins to shut down.
    [[nodiscard]] Actions stop_all();  // It ends, and all its work has stopped.
    // It waits no longer, and has begun nothing with any token, whether it has read the grant or not.
    [[nodiscard]] Actions give_up(bool is_clean_stop);

    // The connection is closed. A seat whose process was never sent its token gives that back, also if the grant is
    // still on its way here. The other seats keep theirs, because the process may act until its last deadline.
    [[nodiscard]] Actions close();

    // `has_read_all`: the process has read every line so far, which shows that it is alive.

    // From the node. The extensions of shards are gathered for flush(), so a set does not look at `has_read_all` here.
    [[nodiscard]] Actions hear(protocol::Time now, Place place, const protocol::session::FromNode& message,
                               bool has_read_all);
    // The node has said all that it has to say for now.
    [[nodiscard]] Actions flush(protocol::Time now, bool has_read_all);
    // Time has passed. Call it several times a second.
    [[nodiscard]] Actions tick(protocol::Time now, bool has_read_all);

private:
    enum class State : std::uint8_t {
        stands,  // It is a candidate, or leads.
        rests,  // It has no session until `returns_at`.
        hangs,  // Its earlier work still runs. It has a session that never leads, for the status.
        left,  // For good.
    };

    struct Seat {
        State state = State::stands;
        protocol::Token token{};
        bool is_revoked = false;
        protocol::Time returns_at = protocol::never;
        protocol::Token overdue{};  // It was revoked, and `token` has replaced it before the process answered.
        bool is_grant_read = false;
    };

    void stand(Place place);
    void resign(protocol::Time now, Place place, const Outcome& outcome);
    void withdraw(Place place, const Outcome& outcome);
    void resign_unused(Place place);
    void join_without_leading(Place place, bool stands_back);
    void refuse(protocol::Time now, Place place, const protocol::session::Refused& refusal);
    void gather(protocol::Time now, Place place, const protocol::session::Extended& extended);
    void report_alive(protocol::Time now);
    void note_grant_read();

    void say(Place place, protocol::session::FromProcess message);
    void pass_on(protocol::Time now, Place place, const protocol::session::FromNode& message);
    void write(protocol::Time now, Action line);
    void write_extension(protocol::Time now);
    [[nodiscard]] Actions take_actions();

    protocol::session::Campaign campaign_;
    protocol::Duration stuck_after_;
    std::vector<Seat> seats_;
    std::uint64_t joins_ = 0;  // Of all seats, also after a rest.
    bool is_leaving_ = false;  // The process keeps the shards that it has, and stands for no other.
    protocol::Time wrote_at_{};
    protocol::Time reported_alive_at_{};
    std::string cause_;  // The text of the last `pending`. All shards of a set get the same one.
    WriteExtension unwritten_;
    Actions actions_;  // Of the present event.
};

}  // namespace bellwether::node
