// What a peer sends. A frame is refused, or it is a message that every peer of ours would send and read in the same
 // way.
#include <vector>

#include "protocol/codec.hpp"
#include "protocol/history/account.hpp"
#include "protocol/jobs/record.hpp"
#include "tests/fuzz/target.hpp"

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

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    read_frame(fuzz::bytes_of(data, size));
    return 0;
}
