#include "node/jobs/record_store.hpp"

#include <utility>

namespace bellwether::node {

RecordStore::RecordStore(const std::filesystem::path& state_directory) : file_{state_directory} {
    worker_.start([] { return Worker::Rest{}; });
}

void RecordStore::begin_write(protocol::jobs::Write write) {
    worker_.post([this, changes = std::move(write)] {
        try {
            file_.write(changes);
            ends_.post(nullptr);
        } catch (...) {
            ends_.post(std::current_exception());
        }
    });
}

bool RecordStore::take_stored() {
    const std::vector<std::exception_ptr> ends = ends_.take();
    if (ends.empty()) return false;
    if (ends.front()) std::rethrow_exception(ends.front());
    return true;
}

}  // namespace bellwether::node
