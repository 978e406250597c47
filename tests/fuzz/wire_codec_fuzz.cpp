// What a peer sends. A frame is refused, or it is a message that every peer of ours would send and read in the same
 // way.
#include <vector>

#include "protocol/history/account.hpp"
#include "protocol/jobs/record.hpp"
#include "protocol/wire/codec.hpp"
#include "protocol/wire/heartbeat_series.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/support/mesh_messages.hpp"

namespace {

using namespace bellwether;
using protocol::DecodeError;

// What a node tells of changes of leader travels as bytes within a message.
void read_accounts(const protocol::HistoryReply& reply) {
    const auto accounts = protocol::decode_accounts(reply.accounts);
    if (!accounts) return;
    fuzz::require(protocol::decode_accounts(protocol::encode(*accounts)) == accounts, "an account is told as another");
}

void read_job_records(const std::vector<std::uint8_t>& bytes) {
    namespace jobs = protocol::jobs;
    const auto records = jobs::decode_records(bytes);
    if (records) fuzz::require(jobs::decode_records(jobs::encode_records(*records)) == records, "a record changes");
}

// Decoded into what held other messages before, as in the daemon, so `message` lives on; what is left of them there
// must show in nothing.
void read_frame(std::span<const std::byte> frame) {
    static const protocol::Codec codec{"mesh"};
    static protocol::Message message;
    static protocol::Message again;
    static std::vector<std::byte> encoded;
    if (codec.decode(frame, message) != DecodeError::none) return;

    codec.encode(message, encoded);
    fuzz::require(codec.decode(encoded, again) == DecodeError::none, "what was read cannot be sent");
    fuzz::require(again == message, "what was read is sent as something else");
    fuzz::require(protocol::sender_of(message) != protocol::nobody, "a message of nobody");
    if (const auto* reply = std::get_if<protocol::HistoryReply>(&message)) read_accounts(*reply);
    if (const auto* request = std::get_if<protocol::JobsRequest>(&message)) read_job_records(request->records);
}

// The same frame as the next one of a publisher. `earlier` is the whole heartbeat before it.
void read_after(const protocol::Heartbeat& earlier, std::span<const std::byte> frame) {
    using Result = protocol::HeartbeatReader::Result;
    static const protocol::Codec codec{"mesh"};
    std::vector<std::byte> first;
    codec.encode(earlier, first);
    protocol::HeartbeatReader reader{"mesh", earlier.sender};
    fuzz::require(reader.read(first) == Result::heard, "a whole heartbeat is not heard");

    const bool is_heard = reader.read(frame) == Result::heard;
    const protocol::Heartbeat& heard = reader.heartbeat();
    protocol::Message alone;
    const DecodeError error = codec.decode(frame, alone);
    if (const auto* whole = std::get_if<protocol::Heartbeat>(&alone); whole != nullptr && error == DecodeError::none) {
        fuzz::require(is_heard && heard == *whole, "an earlier heartbeat changes how a whole one is read");
    } else if (is_heard) {
        fuzz::require(error == DecodeError::type || frame.size() > protocol::max_frame, "a bad frame is heard");
        fuzz::require(heard.elections == earlier.elections, "a short heartbeat has a list of its own");
        fuzz::require(heard.sender == earlier.sender && heard.incarnation == earlier.incarnation,
                      "a short heartbeat has the list of another life");
        fuzz::require(heard.sent >= earlier.sent, "a short heartbeat has a later list");
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    // The seeds that are short, or repeat its list, follow this one.
    static const protocol::Heartbeat earlier = tests::long_heartbeat_of(tests::two, 1, 16);
    read_frame(fuzz::bytes_of(data, size));
    read_after(earlier, fuzz::bytes_of(data, size));
    return 0;
}
