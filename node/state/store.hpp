// Writes the durable state on its own thread, so that a slow disk delays votes and nothing else.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <exception>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "node/os/event_fd.hpp"
#include "node/state/state_file.hpp"
#include "protocol/local/local_codec.hpp"
#include "protocol/step/durable.hpp"

namespace bellwether::node {

// Call all functions from the loop's thread. Only the constructor and the destructor wait for the disk.
class Store {
public:
    explicit Store(StateFile file);
    ~Store();  // Finishes the writes that were begun; waits for the disk.
    Store(const Store&) = delete;
    Store& operator=(const Store&) = delete;

    // Replaces a record that still waits to be written, because the newer one contains it. `write` must increase with
    // each call.
    void begin_write(std::uint64_t write, protocol::Durable record);

    // Readable when take_stored() has news.
    [[nodiscard]] int event_fd() const { return event_.fd(); }

    // The number of the latest write that is on disk, as are all earlier ones; nothing if there is no news. Throws
    // DatabaseError once after a failed write: the content of the disk is unknown then, nothing is written any more,
    // and the daemon must end.
    [[nodiscard]] std::optional<std::uint64_t> take_stored();

    [[nodiscard]] protocol::Duration last_write() const;  // How long it took.
    [[nodiscard]] std::vector<protocol::Counter> counters() const;

private:
    struct Write {
        std::uint64_t number{};
        protocol::Durable record;
    };

    void run();
    [[nodiscard]] std::optional<Write> await_write();
    void perform(const Write& write);

    StateFile file_;  // Used by the thread only.
    EventFd event_;

    mutable std::mutex mutex_;  // Protects the members below; held for moments only.
    std::condition_variable wake_;
    std::optional<Write> waiting_;
    std::optional<std::uint64_t> stored_;
    std::exception_ptr failure_;
    bool ending_ = false;
    protocol::Duration last_write_{};
    std::uint64_t writes_ = 0;
    std::uint64_t superseded_ = 0;
    std::uint64_t writing_us_ = 0;  // All writes together.
    std::uint64_t longest_us_ = 0;
    std::uint64_t usual_us_ = 0;  // A moving average that favours recent writes.

    std::thread thread_;  // Must be the last member, because it uses the others.
};

}  // namespace bellwether::node
