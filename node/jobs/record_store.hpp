// Writes the records of scheduled jobs on a thread of its own, so that the loop never waits for the disk.
#pragma once

#include <exception>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "node/jobs/record_file.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/socket_thread.hpp"
#include "protocol/jobs/ledger.hpp"

namespace bellwether::node {

class RecordStore {
public:
    explicit RecordStore(const std::filesystem::path& state_directory);

    // Only before the first write.
    [[nodiscard]] std::vector<protocol::jobs::Record> read() { return file_.read(); }

    // One at a time. On a full disk it lasts until there is room.
    void begin_write(protocol::jobs::Write write);

    // The descriptor is readable when the write has ended. Then take_stored() returns true, or throws its error.
    [[nodiscard]] int event_fd() const { return ends_.fd(); }
    [[nodiscard]] bool take_stored();

    // Why the write that is under way fails again and again; "" if it does not.
    [[nodiscard]] std::string failure() const;

private:
    SocketThread::Rest try_to_write();
    std::string note_failure(std::string failure);  // Returns the one before.

    RecordFile file_;
    std::optional<protocol::jobs::Write> unwritten_;
    mutable std::mutex mutex_;
    std::string failure_;
    Mailbox<std::exception_ptr> ends_;  // Null after a success.
    SocketThread thread_{"records of jobs"};  // Last, because it uses the other members.
};

}  // namespace bellwether::node
