#include "tools/cli/source/from_json.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "tools/cli/text/json_fields.hpp"

namespace bellwether::cli {

namespace {

// Writes msgpack while the parser reads. Json::to_msgpack() would need the whole tree, and would follow a stranger's
// nesting until the stack overflows.
class FrameOfJson final : public Json::json_sax_t {
public:
    bool null() override { return add(Tag::nil); }
    bool boolean(bool flag) override { return add(flag ? Tag::yes : Tag::no); }
    bool number_unsigned(std::uint64_t number) override { return add(Tag::uint64, number, sizeof number); }
    bool number_integer(std::int64_t number) override {
        return add(Tag::int64, static_cast<std::uint64_t>(number), sizeof number);
    }
    bool string(std::string& text) override {
        add(Tag::str32, text.size(), length_bytes);
        const auto bytes = std::as_bytes(std::span{text});
        frame_.append_range(bytes);
        return true;
    }
    bool key(std::string& text) override { return string(text); }
    bool start_array(std::size_t /*unknown*/) override { return open(Tag::array32); }
    bool end_array() override { return close(open_.back().values); }
    bool start_object(std::size_t /*unknown*/) override { return open(Tag::map32); }
    bool end_object() override { return close(open_.back().values / 2); }

    bool number_float(double /*number*/, const std::string& /*text*/) override { return false; }
    bool binary(Json::binary_t& /*bytes*/) override { return false; }
    bool parse_error(std::size_t /*at*/, const std::string& /*token*/, const Json::exception& /*why*/) override {
        return false;
    }

    [[nodiscard]] protocol::Frame take() { return std::move(frame_); }

private:
    enum class Tag : std::uint8_t {
        nil = 0xc0,
        no = 0xc2,
        yes = 0xc3,
        uint64 = 0xcf,
        int64 = 0xd3,
        str32 = 0xdb,
        array32 = 0xdd,
        map32 = 0xdf,
    };
    // An array or a map, whose length is filled in when it ends.
    struct Container {
        std::size_t end_of_length{};
        std::size_t values{};  // Keys count, too.
    };
    static constexpr std::size_t length_bytes = 4;
    static constexpr std::size_t most_levels = 16;

    bool add(Tag tag, std::uint64_t number = 0, std::size_t bytes = 0) {
        if (!open_.empty()) ++open_.back().values;
        frame_.push_back(static_cast<std::byte>(tag));
        frame_.resize(frame_.size() + bytes);
        write_before(frame_.size(), number);
        return true;
    }
    bool open(Tag tag) {
        add(tag, 0, length_bytes);
        open_.push_back({.end_of_length = frame_.size()});
        return open_.size() <= most_levels;
    }
    bool close(std::size_t length) {
        write_before(open_.back().end_of_length, length);
        open_.pop_back();
        return true;
    }
    // Big-endian, into bytes that are zero.
    void write_before(std::size_t end, std::uint64_t number) {
        for (; number != 0; number >>= 8U) frame_[--end] = static_cast<std::byte>(number & 0xffU);
    }

    protocol::Frame frame_;
    std::vector<Container> open_;
};

}  // namespace

std::optional<protocol::Frame> frame_from_json(const std::string& text) {
    FrameOfJson writer;
    if (!Json::sax_parse(text, &writer)) return std::nullopt;
    return writer.take();
}

}  // namespace bellwether::cli
