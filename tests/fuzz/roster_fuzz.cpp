// The roster and the question for it. A roster is refused, or it is one that a worker can run with and a voter would
// send.
#include <msgpack.hpp>
#include <algorithm>
#include <tuple>

#include "protocol/workers/roster.hpp"
#include "tests/fuzz/target.hpp"

namespace {

using namespace bellwether;
using namespace protocol;

void read_roster(std::span<const std::byte> frame) {
    RosterAnswer answer;
    if (read_answer(frame, answer) != DecodeError::none || !answer.roster) return;
    const Roster& roster = *answer.roster;
    fuzz::require(roster.params.validate().empty(), "a timing that no file may have");
    fuzz::require(!roster.voters.empty() && !roster.elections.empty(), "a roster without voters or elections");
    for (const RosterVoter& voter : roster.voters) {
        fuzz::require(voter.id != nobody && voter.id != worker_id, "a voter with the id of none or of the workers");
        const auto is_plain = [](char c) { return c > ' ' && c <= '~'; };
        fuzz::require(std::ranges::all_of(voter.name + voter.host, is_plain), "a name that is not safe to print");
    }

    RosterWriter writer{roster, answer.sender};
    RosterAnswer again;
    fuzz::require(read_answer(writer.answer({}, answer.mesh), again) == DecodeError::none,
                  "what was read cannot be sent");
    fuzz::require(again.roster && again.roster->voters == roster.voters &&
                      RosterWriter{*again.roster, answer.sender}.digest() == writer.digest(),
                  "what was read is sent as something else");
}

// No mutation finds the digest of a changed roster, so the input also travels as the content of a sound frame.
void read_as_content(std::span<const std::byte> content) {
    const std::string_view text{reinterpret_cast<const char*>(content.data()), content.size()};
    const std::vector<char> binary(text.begin(), text.end());
    msgpack::sbuffer frame;
    msgpack::pack(frame, std::tuple{wire_version, 15, 0, 1, 0, fingerprint(text) | 1U, binary});
    read_roster(std::as_bytes(std::span{frame.data(), frame.size()}));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto input = fuzz::bytes_of(data, size);
    if (const auto question = read_question(input)) {
        std::vector<std::byte> frame;
        write_question("mesh", *question, frame);
        const auto again = read_question(frame);
        fuzz::require(again && again->known == question->known, "a question is sent as another");
    }
    read_roster(input);
    read_as_content(input);
    return 0;
}
