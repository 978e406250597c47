#include "protocol/wire/codec.hpp"

#include "protocol/msgpack/msgpack_reader.hpp"
#include "protocol/msgpack/msgpack_writer.hpp"
#include "protocol/wire/frame_parts.hpp"
#include "protocol/wire/wire.hpp"

namespace bellwether::protocol {

namespace {

// Into what the message already holds where it is of this type, so that its memory is used again.
template <class Fields>
void read_into(MsgpackReader& in, Message& message) {
    if (!std::holds_alternative<Fields>(message)) message.emplace<Fields>();
    wire::read(in, std::get<Fields>(message));
}

void read_fields(MsgpackReader& in, wire::Type type, Message& message) {
    switch (type) {
        case wire::Type::heartbeat: return read_into<Heartbeat>(in, message);
        case wire::Type::vote_request: return read_into<VoteRequest>(in, message);
        case wire::Type::vote_reply: return read_into<VoteReply>(in, message);
        case wire::Type::transfer: return read_into<Transfer>(in, message);
        case wire::Type::request: return read_into<Request>(in, message);
        case wire::Type::response: return read_into<Response>(in, message);
        case wire::Type::history_request: return read_into<HistoryRequest>(in, message);
        case wire::Type::history_reply: return read_into<HistoryReply>(in, message);
        case wire::Type::jobs_request: return read_into<JobsRequest>(in, message);
        case wire::Type::jobs_reply: return read_into<JobsReply>(in, message);
        case wire::Type::worker_heartbeat: return read_into<WorkerHeartbeat>(in, message);
        case wire::Type::worker_answer: return read_into<WorkerAnswer>(in, message);
    }
    in.fail(DecodeError::type);
}

void read_message(MsgpackReader& in, std::uint64_t cluster_hash, std::size_t frame_size, Message& message) {
    const wire::Type type = wire::read_envelope(in, cluster_hash);
    const bool has_heartbeat =
        type == wire::Type::heartbeat || type == wire::Type::worker_heartbeat || type == wire::Type::worker_answer;
    if (!has_heartbeat && frame_size > max_frame) in.fail(DecodeError::limit);
    if (in.ok()) read_fields(in, type, message);
}

}  // namespace

Codec::Codec(std::string_view cluster) : cluster_hash_{fingerprint(cluster)} {}

void Codec::encode(const Message& message, std::vector<std::byte>& frame) const {
    frame.clear();
    FrameStream stream{frame};
    Packer out{stream};
    std::visit([&](const auto& fields) { wire::write(out, cluster_hash_, fields); }, message);
}

void Codec::encode(const Heartbeat& heartbeat, std::vector<std::byte>& frame) const {
    frame.clear();
    FrameStream stream{frame};
    Packer out{stream};
    wire::write(out, cluster_hash_, heartbeat);
}

DecodeError Codec::decode(std::span<const std::byte> frame, Message& message) const {
    if (frame.size() > max_heartbeat_frame) return DecodeError::limit;
    MsgpackReader in{frame, max_wire_depth};
    in.array([&] { read_message(in, cluster_hash_, frame.size(), message); });
    if (!in.at_end()) in.fail(DecodeError::trailing);
    return in.error();
}

NodeId sender_of(const Message& message) {
    const auto sender = [](const auto& fields) {
        if constexpr (requires { fields.heartbeat; }) {
            return fields.heartbeat.sender;
        } else {
            return fields.sender;
        }
    };
    return std::visit(sender, message);
}

}  // namespace bellwether::protocol
