#include "node/jobs/record_store.hpp"

#include <chrono>
#include <stdexcept>
#include <utility>

#include <spdlog/spdlog.h>

#include "node/os/clock.hpp"

namespace bellwether::node {

RecordStore::RecordStore(const std::filesystem::path& state_directory) : file_{state_directory} {
    thread_.start([this] { return try_to_write(); });
}

void RecordStore::begin_write(protocol::jobs::Write write) {
    thread_.post([this, changes = std::move(write)] { unwritten_ = changes; });
}

// Votes have room set aside, so a disk without room, inodes or quota need not end the node and its services. It
// confirms no claim meanwhile.
SocketThread::Rest RecordStore::try_to_write() {
    if (!unwritten_) return {};
    try {
        file_.write(*unwritten_);
        if (!note_failure("").empty()) spdlog::info("this node records scheduled jobs again");
        ends_.post(nullptr);
    } catch (const DatabaseLacksMemory&) {  // The disk is not at fault, so no finding asks for room there.
        file_.close();
        return {.until = clock_now() + std::chrono::seconds{1}};
    } catch (const DatabaseError& error) {
        file_.close();
        if (note_failure(error.what()).empty()) {
            spdlog::error("{}: this node does not count for scheduled jobs until there is room", error.what());
        }
        if (!error.is_damage()) return {.until = clock_now() + std::chrono::seconds{1}};
        ends_.post(std::current_exception());
    } catch (const std::runtime_error&) {  // A fault of the host, after which the loop can still hand over.
        ends_.post(std::current_exception());
    }
    unwritten_.reset();
    return {};
}

std::string RecordStore::note_failure(std::string failure) {
    const std::lock_guard lock{mutex_};
    return std::exchange(failure_, std::move(failure));
}

std::string RecordStore::failure() const {
    const std::lock_guard lock{mutex_};
    return failure_;
}

bool RecordStore::take_stored() {
    const std::vector<std::exception_ptr> ends = ends_.take();
    if (ends.empty()) return false;
    if (ends.front()) std::rethrow_exception(ends.front());
    return true;
}

}  // namespace bellwether::node
