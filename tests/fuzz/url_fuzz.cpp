// What a server or a proxy answers to `--url`. The first byte is the size of a read, and the rest is sent.
#include <string>
#include <string_view>

#include "protocol/local/status_codec.hpp"
#include "tests/fuzz/target.hpp"
#include "tools/cli/source/from_json.hpp"
#include "tools/cli/source/http_reader.hpp"

namespace {

using namespace bellwether;
using cli::HttpReader;
using fuzz::require;

HttpReader after_reading(std::string_view sent, std::size_t at_a_time) {
    HttpReader reader;
    for (std::size_t place = 0; place < sent.size(); place += at_a_time) reader.read(sent.substr(place, at_a_time));
    reader.note_close();
    return reader;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    const std::string sent{data + 1, data + size};
    HttpReader whole = after_reading(sent, size);
    HttpReader parts = after_reading(sent, std::size_t{1} + data[0]);
    const cli::HttpResponse response = whole.take();
    require(whole.state() == parts.state() && response.body == parts.take().body,
            "the result depends on where the network cuts the bytes");
    require(response.body.size() <= sent.size(), "the body is longer than all that was sent");
    if (whole.state() != HttpReader::State::complete) return 0;
    require(response.status >= 200 && response.status <= 999, "a complete response has no final status");
    if (const auto frame = cli::frame_from_json(response.body)) (void)protocol::decode_status(*frame);
    return 0;
}
