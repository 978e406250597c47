// Counts what is allocated, by this thread, while a heartbeat goes through the codec.
#include <gtest/gtest.h>

#include <cstdlib>
#include <new>

#include "protocol/wire/codec.hpp"
#include "tests/support/wire_messages.hpp"

namespace {
thread_local std::size_t allocations = 0;
}

// Not inlined, or the compiler sees memory of new go to free and warns.
[[gnu::noinline]] void* operator new(std::size_t size) {
    ++allocations;
    if (void* memory = std::malloc(size)) return memory;
    throw std::bad_alloc{};
}
// std::stable_sort allocates with this one.
[[gnu::noinline]] void* operator new(std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
    return std::malloc(size);
}
[[gnu::noinline]] void operator delete(void* memory) noexcept { std::free(memory); }
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept { std::free(memory); }

namespace bellwether::protocol {
namespace {

using tests::Bytes;
using tests::codec;
using tests::RandomMessages;

TEST(CodecAllocation, AHeartbeatInASteadyStateAllocatesNothing) {
    RandomMessages messages{1};
    Bytes frame;
    Message decoded;
    Heartbeat largest = messages.heartbeat(9, 9);
    largest.version = std::string(max_version_bytes, '1');
    largest.voters = largest.wanted = std::vector<NodeId>(9, NodeId{1});
    codec.encode(largest, frame);
    ASSERT_EQ(codec.decode(frame, decoded), DecodeError::none);

    for (std::size_t size = 0; size < 9; ++size) {
        Heartbeat heartbeat = messages.heartbeat(size, size);
        // A long name of a worker needs memory. It is in the list, which a short heartbeat leaves out.
        for (ElectionView& view : heartbeat.elections) view.remarks.workers.name = "web-1";
        const std::size_t before = allocations;
        codec.encode(heartbeat, frame);
        const DecodeError error = codec.decode(frame, decoded);
        EXPECT_EQ(allocations, before);
        EXPECT_EQ(error, DecodeError::none);
    }
}

TEST(CodecAllocation, ARefusalAllocatesNothing) {
    const Bytes frame = tests::bytes_of("9f 01 01 cf ff ff ff ff ff ff ff ff dd 00 ff ff ff");
    Message decoded;
    const std::size_t before = allocations;
    const DecodeError error = codec.decode(frame, decoded);
    EXPECT_EQ(allocations, before);
    EXPECT_NE(error, DecodeError::none);
}

}  // namespace
}  // namespace bellwether::protocol
