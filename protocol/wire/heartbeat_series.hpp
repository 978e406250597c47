// The heartbeats of one sender, one after the other. At rest they repeat their list of elections, which is most of
// their bytes. So both ends remember the last list, and neither encodes or decodes it again.
//
// A short heartbeat leaves the list out. In its place stands `since`: the `sent` from which on all heartbeats of this
// life had that list. A reader that has read one of those puts the list back; for any other reader the frame is lost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "protocol/base/decode_error.hpp"
#include "protocol/messages/messages.hpp"
#include "protocol/step/event.hpp"

namespace bellwether::protocol {

class MsgpackReader;

class HeartbeatWriter {
public:
    // A list below this size saves too little, and always goes whole. That is about five elections.
    static constexpr std::size_t long_list_bytes = 256;

    explicit HeartbeatWriter(std::string_view cluster) : cluster_{fingerprint(cluster)} {}

    // The next heartbeat. The functions below concern the last one that was taken.
    void take(const Heartbeat& heartbeat);

    // A list goes whole for one lease after it has changed, and after repeat_list(). So a reader misses it only if it
    // has missed all heartbeats of a lease, and then its promise had ended anyway.
    [[nodiscard]] bool may_be_short() const;
    void repeat_list();

    // The frames are valid until the next call of a function that is not const.
    [[nodiscard]] std::span<const std::byte> whole_frame();
    [[nodiscard]] std::span<const std::byte> short_frame();
    [[nodiscard]] std::size_t whole_size() const { return whole_head_.size() + list_.size() + tail_.size(); }

private:
    std::uint64_t cluster_;
    Incarnation life_{};
    Sent sent_{};
    Duration lease_{};
    std::vector<ElectionView> elections_;
    Sent since_{};  // Of the first heartbeat with these elections.
    Sent repeated_from_{};  // Heartbeats are whole for a lease from then on.
    // A frame is a head, the list or `since`, and the tail.
    std::vector<std::byte> whole_head_;
    std::vector<std::byte> short_head_;
    std::vector<std::byte> list_;
    std::vector<std::byte> tail_;
    std::vector<std::byte> frame_;
};

class HeartbeatReader {
public:
    enum class Result : std::uint8_t {
        heard,  // event() is the heartbeat, with its list.
        lacks_list,  // It is short, and this reader has not read the list that it stands for.
        repeated,  // It is the whole form of the short one that was heard last.
        refused,  // error() says why. That is `type` for all messages other than heartbeats.
    };

    HeartbeatReader(std::string_view cluster, NodeId from);

    [[nodiscard]] Result read(std::span<const std::byte> frame);

    // Both are valid after `heard` or `repeated`. The event is a Received that holds the heartbeat.
    [[nodiscard]] const Event& event() const { return event_; }
    [[nodiscard]] const Heartbeat& heartbeat() const { return std::get<Heartbeat>(std::get<Received>(event_).message); }

    [[nodiscard]] DecodeError error() const { return error_; }

private:
    // Names one heartbeat.
    struct Stamp {
        Instance life{};
        Sent sent{};
        friend bool operator==(const Stamp&, const Stamp&) = default;
    };

    void read_list(MsgpackReader& in, std::vector<ElectionView>& elections);
    [[nodiscard]] bool has_list(const Stamp& of_short, Sent since) const;

    std::uint64_t cluster_;
    Event event_;  // Its heartbeat keeps the last list that was read.
    std::vector<std::byte> list_;  // The bytes of that list; none after a refused frame, which may have damaged it.
    Stamp last_whole_;  // The heartbeat that brought the list.
    Stamp last_short_;  // The last short one that was heard.
    DecodeError error_{};
};

}  // namespace bellwether::protocol
