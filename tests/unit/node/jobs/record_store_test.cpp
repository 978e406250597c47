#include "node/jobs/record_store.hpp"

#include <poll.h>

#include <gtest/gtest.h>

#include "tests/support/job_records.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

bool store_a_record(const std::filesystem::path& directory) {
    RecordStore store{directory};
    EXPECT_FALSE(store.take_stored());
    store.begin_write({.changed{tests::job_record(0)}});
    pollfd item{.fd = store.event_fd(), .events = POLLIN, .revents = 0};
    return ::poll(&item, 1, tests::patience_ms) == 1 && store.take_stored();
}

TEST(RecordStore, SaysWhenAWriteIsOnDisk) {
    const tests::TemporaryDirectory directory;
    EXPECT_TRUE(store_a_record(directory.path()));
    EXPECT_EQ(RecordStore{directory.path()}.read().size(), 1U);
}

TEST(RecordStore, SaysWhyAWriteFailsAndRepeatsIt) {
    const tests::TemporaryDirectory directory;
    RecordStore store{directory.path() / "missing"};
    store.begin_write({.changed{tests::job_record(0)}});
    pollfd item{.fd = store.event_fd(), .events = POLLIN, .revents = 0};
    while (store.failure().empty()) ASSERT_EQ(::poll(&item, 1, 10), 0);

    std::filesystem::create_directory(directory.path() / "missing");
    ASSERT_EQ(::poll(&item, 1, tests::patience_ms), 1);
    EXPECT_TRUE(store.take_stored());
    EXPECT_EQ(store.failure(), "");
}

}  // namespace
}  // namespace bellwether::node
