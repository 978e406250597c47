// Frames part by part, for a reader or writer that treats a heartbeat's list of elections apart from its other fields.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/messages/messages.hpp"
#include "protocol/wire/wire.hpp"

namespace bellwether::protocol::wire {

// It follows the values of Type. It is none of them, because a short heartbeat alone is no Message.
inline constexpr Type short_heartbeat_type{11};

// Version, type and cluster.
[[nodiscard]] Type read_envelope(MsgpackReader& in, std::uint64_t cluster);
void read_before_list(MsgpackReader& in, Heartbeat& message);
void read_list(MsgpackReader& in, std::vector<ElectionView>& elections);
void read_after_list(MsgpackReader& in, Heartbeat& message);

// This begins the array of the whole message.
void write_envelope(Packer& out, Type type, std::uint64_t cluster, const Heartbeat& message);
void write_before_list(Packer& out, const Heartbeat& message);
void write_list(Packer& out, const std::vector<ElectionView>& elections);
void write_after_list(Packer& out, const Heartbeat& message);

}  // namespace bellwether::protocol::wire
