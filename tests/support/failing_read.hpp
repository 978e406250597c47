// Lets one read of SQLite fail in its system call, so that SQLite itself decides what the error means. For one thread.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <initializer_list>

#include <sqlite3.h>

namespace bellwether::tests {

class FailingRead {
public:
    FailingRead(std::size_t good_reads, int error) : good_reads_{good_reads}, error_{error} {
        present_ = this;
        replace_by(reinterpret_cast<sqlite3_syscall_ptr>(&read));
    }
    ~FailingRead() {
        replace_by(nullptr);
        present_ = nullptr;
    }
    FailingRead(const FailingRead&) = delete;
    FailingRead& operator=(const FailingRead&) = delete;

    [[nodiscard]] bool has_failed() const { return reads_ > good_reads_; }

private:
    // The build of SQLite decides which of the two calls it uses. Null restores them.
    static void replace_by(sqlite3_syscall_ptr call) {
        sqlite3_vfs* vfs = sqlite3_vfs_find(nullptr);
        for (const char* name : {"pread", "pread64"}) vfs->xSetSystemCall(vfs, name, call);
    }

    static ssize_t read(int file, void* bytes, std::size_t size, off_t offset) {
        if (present_->reads_++ != present_->good_reads_) return ::pread(file, bytes, size, offset);
        errno = present_->error_;
        return -1;
    }

    static inline FailingRead* present_ = nullptr;

    std::size_t good_reads_;
    int error_;
    std::size_t reads_ = 0;
};

}  // namespace bellwether::tests
