#include "protocol/wire/heartbeat_series.hpp"

#include <cassert>
#include <cstring>
#include <variant>

#include "protocol/wire/codec.hpp"
#include "protocol/wire/frame_parts.hpp"

namespace bellwether::protocol {

namespace {

template <class Write>
void pack_behind(std::vector<std::byte>& bytes, const Write& write_values) {
    FrameStream stream{bytes};
    Packer out{stream};
    write_values(out);
}

template <class Write>
void pack_anew(std::vector<std::byte>& bytes, const Write& write_values) {
    bytes.clear();
    pack_behind(bytes, write_values);
}

void copy_behind(std::vector<std::byte>& bytes, const std::vector<std::byte>& more) { bytes.append_range(more); }

}  // namespace

void HeartbeatWriter::take(const Heartbeat& heartbeat) {
    if (list_.empty() || heartbeat.incarnation != life_ || heartbeat.elections != elections_) {
        life_ = heartbeat.incarnation;
        elections_ = heartbeat.elections;
        since_ = repeated_from_ = heartbeat.sent;
        pack_anew(list_, [&](Packer& out) { wire::write_list(out, elections_); });
    }
    sent_ = heartbeat.sent;
    lease_ = heartbeat.lease;
    const auto pack_head = [&](std::vector<std::byte>& head, wire::Type type) {
        pack_anew(head, [&](Packer& out) {
            wire::write_envelope(out, type, cluster_, heartbeat);
            wire::write_before_list(out, heartbeat);
        });
    };
    pack_head(whole_head_, wire::Type::heartbeat);
    if (may_be_short()) pack_head(short_head_, wire::short_heartbeat_type);
    pack_anew(tail_, [&](Packer& out) { wire::write_after_list(out, heartbeat); });
}

bool HeartbeatWriter::may_be_short() const {
    return list_.size() >= long_list_bytes && at_ns(sent_.value) > at_ns(repeated_from_.value) + lease_;
}

void HeartbeatWriter::repeat_list() { repeated_from_ = sent_; }

std::span<const std::byte> HeartbeatWriter::whole_frame() {
    frame_ = whole_head_;
    copy_behind(frame_, list_);
    copy_behind(frame_, tail_);
    return frame_;
}

std::span<const std::byte> HeartbeatWriter::short_frame() {
    assert(may_be_short());
    frame_ = short_head_;
    pack_behind(frame_, [&](Packer& out) { put(out, since_); });
    copy_behind(frame_, tail_);
    return frame_;
}

HeartbeatReader::HeartbeatReader(std::string_view cluster, NodeId from)
    : cluster_{fingerprint(cluster)}, event_{Received{.from = from, .message = Heartbeat{}, .route = {}}} {}

HeartbeatReader::Result HeartbeatReader::read(std::span<const std::byte> frame) {
    auto& into = std::get<Heartbeat>(std::get<Received>(event_).message);
    bool is_short = false;
    Sent since{};
    MsgpackReader in{frame, max_wire_depth};
    if (frame.size() > max_heartbeat_frame) in.fail(DecodeError::limit);
    in.array([&] {
        const wire::Type type = wire::read_envelope(in, cluster_);
        is_short = type == wire::short_heartbeat_type;
        if (!is_short && type != wire::Type::heartbeat) in.fail(DecodeError::type);
        wire::read_before_list(in, into);
        if (is_short) {
            since = {in.number(into.sent.value)};
        } else {
            read_list(in, into.elections);
        }
        wire::read_after_list(in, into);
    });
    if (!in.at_end()) in.fail(DecodeError::trailing);
    error_ = in.error();
    if (!in.ok()) {
        list_.clear();
        return Result::refused;
    }
    const Stamp stamp{.life = {into.sender, into.incarnation}, .sent = into.sent};
    if (!is_short) {
        last_whole_ = stamp;
        return stamp == last_short_ ? Result::repeated : Result::heard;
    }
    if (!has_list(stamp, since)) return Result::lacks_list;
    last_short_ = stamp;
    return Result::heard;
}

// No msgpack value is the beginning of another one. So the same bytes are the same list, which was checked before.
void HeartbeatReader::read_list(MsgpackReader& in, std::vector<ElectionView>& elections) {
    const std::span<const std::byte> rest = in.rest();
    const auto bytes_read = [&] { return rest.size() - in.rest().size(); };
    if (!list_.empty() && rest.size() >= list_.size() && std::memcmp(rest.data(), list_.data(), list_.size()) == 0) {
        (void)in.head();
        (void)in.take(list_.size() - bytes_read());
        return;
    }
    wire::read_list(in, elections);
    list_.assign(rest.data(), rest.data() + bytes_read());
}

// All heartbeats of that life from `since` up to the short one had the same list.
bool HeartbeatReader::has_list(const Stamp& of_short, Sent since) const {
    if (list_.empty() || last_whole_.life != of_short.life) return false;
    return since <= last_whole_.sent && last_whole_.sent <= of_short.sent;
}

}  // namespace bellwether::protocol
