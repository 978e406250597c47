// Stands between SQLite and the kernel, and knows which files would lose bytes in a power cut.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>

#include <sqlite3.h>

namespace bellwether::tests {

// Watches the databases that are opened while it lives. They must end before it, and be used from one thread. A sync is
// only noted and not passed on, so a test can afford hundreds.
class WatchedDisk {
public:
    WatchedDisk() {
        present_ = this;
        vfs_.zName = "watched";
        vfs_.xOpen = open;
        sqlite3_vfs_register(&vfs_, /*makeDflt=*/1);
    }
    ~WatchedDisk() {
        sqlite3_vfs_unregister(&vfs_);
        sqlite3_vfs_register(real_, /*makeDflt=*/1);
        present_ = nullptr;
    }
    WatchedDisk(const WatchedDisk&) = delete;
    WatchedDisk& operator=(const WatchedDisk&) = delete;

    [[nodiscard]] std::size_t writes() const { return writes_; }
    // The files that were written after their last sync.
    [[nodiscard]] const std::set<std::string>& unsynced() const { return unsynced_; }

private:
    struct File {
        std::string name;
        const sqlite3_io_methods* real;
        sqlite3_io_methods watched;
    };

    static int open(sqlite3_vfs* /*vfs*/, const char* name, sqlite3_file* handle, int flags, int* granted) {
        const int result = present_->real_->xOpen(present_->real_, name, handle, flags, granted);
        if (result != SQLITE_OK || name == nullptr) return result;  // A file without a name is a temporary one.
        File& file = present_->files_[handle] = {.name = name, .real = handle->pMethods, .watched = *handle->pMethods};
        file.watched.xWrite = write;
        file.watched.xSync = sync;
        handle->pMethods = &file.watched;
        return result;
    }

    static int write(sqlite3_file* handle, const void* bytes, int size, sqlite3_int64 offset) {
        const File& file = present_->files_.at(handle);
        ++present_->writes_;
        present_->unsynced_.insert(file.name);
        return file.real->xWrite(handle, bytes, size, offset);
    }

    static int sync(sqlite3_file* handle, int /*flags*/) {
        present_->unsynced_.erase(present_->files_.at(handle).name);
        return SQLITE_OK;
    }

    static inline WatchedDisk* present_ = nullptr;

    sqlite3_vfs* real_ = sqlite3_vfs_find(nullptr);
    sqlite3_vfs vfs_ = *real_;
    std::map<sqlite3_file*, File> files_;
    std::set<std::string> unsynced_;
    std::size_t writes_ = 0;
};

}  // namespace bellwether::tests
