#include "tools/cli/setup/whole_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <string>
#include <system_error>
#include <vector>

#include "client/access.hpp"
#include "node/os/descriptor.hpp"
#include "node/os/sync_directory.hpp"
#include "tools/cli/exit_status.hpp"
#include "tools/cli/text/terminal.hpp"

namespace bellwether::cli {

using node::Descriptor;
using node::sync_directory;

namespace {

[[noreturn]] void fail(const std::filesystem::path& file, const char* what) {
    throw Failure{exit_no, file.string() + ": " + what + ": " + std::strerror(errno)};
}

std::filesystem::path directory_of(const std::filesystem::path& file) {
    return file.has_parent_path() ? file.parent_path() : ".";
}

// The old file is gone by now. After an exception, the caller would take back what the new one needs, such as secrets.
void sync_replaced(const std::filesystem::path& file) {
    try {
        sync_directory(directory_of(file));
    } catch (const std::system_error& error) {
        complain("bellwether: warning: " + file.string() +
                 " is replaced, but a power failure may bring the old file back: " + error.what());
    }
}

// A temporary file that takes the final name when it is complete. The destructor removes it otherwise.
class NewFile {
public:
    explicit NewFile(const std::filesystem::path& file) : file_(file), name_(file.string() + ".XXXXXX") {
        descriptor_ = Descriptor{::mkostemp(name_.data(), O_CLOEXEC)};
        if (!descriptor_) fail(file, "cannot be written");
    }
    ~NewFile() { ::unlink(name_.c_str()); }
    NewFile(const NewFile&) = delete;
    NewFile& operator=(const NewFile&) = delete;

    // Call this before set_mode(), because a change of the owner clears some mode bits. If the owner is right already,
    // no permission is needed.
    void belong_to(const struct stat& model) {
        struct stat own{};
        const bool is_known = ::fstat(descriptor_.get(), &own) == 0;
        const bool is_so = is_known && own.st_uid == model.st_uid && own.st_gid == model.st_gid;
        if (is_so || ::fchown(descriptor_.get(), model.st_uid, model.st_gid) == 0) return;
        if (errno != EPERM) fail(file_, "cannot set its owner");
        throw Failure{exit_no, file_.string() + ": belongs to " + client::user_name(model.st_uid) +
                                   ", so only that user and root can replace it: run this as one of them"};
    }

    void set_mode(mode_t mode) {
        if (::fchmod(descriptor_.get(), mode) != 0) fail(file_, "cannot set its mode");
    }

    // Copies the access control list of the other file. Most files have none, and many file systems do not support
    // them.
    void admit_as(const std::filesystem::path& model) {
        constexpr const char* acl = "system.posix_acl_access";
        const ssize_t size = ::getxattr(model.c_str(), acl, nullptr, 0);
        if (size <= 0) return;
        std::vector<char> list(static_cast<std::size_t>(size));
        if (::getxattr(model.c_str(), acl, list.data(), list.size()) != size ||
            ::fsetxattr(descriptor_.get(), acl, list.data(), list.size(), 0) != 0) {
            fail(file_, "cannot set its access control list");
        }
    }

    void write(std::string_view content) {
        while (!content.empty()) {
            const ssize_t written = ::write(descriptor_.get(), content.data(), content.size());
            if (written < 0 && errno != EINTR) fail(file_, "cannot be written");
            if (written > 0) content.remove_prefix(static_cast<std::size_t>(written));
        }
        if (::fsync(descriptor_.get()) != 0) fail(file_, "cannot be written to the disk");
    }

    void take_the_place() {
        if (::rename(name_.c_str(), file_.c_str()) != 0) fail(file_, "cannot be replaced");
        sync_replaced(file_);
    }

    // Unlike rename(), link() does not replace an existing file.
    void take_a_free_place() {
        if (::link(name_.c_str(), file_.c_str()) != 0) {
            if (errno != EEXIST) fail(file_, "cannot be created");
            throw Failure{exit_no, file_.string() +
                                       ": exists already and is kept, as it may be in use: name another file, or "
                                       "move this one away"};
        }
        ::unlink(name_.c_str());
        try {
            sync_directory(directory_of(file_));
        } catch (const std::system_error&) {
            ::unlink(file_.c_str());
            throw;
        }
    }

private:
    std::filesystem::path file_;
    std::string name_;
    Descriptor descriptor_;
};

}  // namespace

void create_private_file(const std::filesystem::path& file, std::string_view content) {
    struct stat directory{};
    if (::stat(directory_of(file).c_str(), &directory) != 0) fail(file, "cannot be created");
    NewFile made{file};
    // Root often creates the keys of a service in a directory that belongs to the service's user.
    if (::geteuid() == 0) made.belong_to(directory);
    made.set_mode(0600);
    made.write(content);
    made.take_a_free_place();
}

void replace_file(const std::filesystem::path& file, std::string_view content) {
    std::error_code error;
    const std::filesystem::path target = std::filesystem::canonical(file, error);
    struct stat old{};
    if (error || ::stat(target.c_str(), &old) != 0) fail(file, "cannot be replaced");
    NewFile made{target};
    made.belong_to(old);
    made.set_mode(old.st_mode & 07777U);
    made.admit_as(target);
    made.write(content);
    made.take_the_place();
}

void belong_like(const std::filesystem::path& file, const std::filesystem::path& other) {
    struct stat own{};
    struct stat model{};
    if (::stat(file.c_str(), &own) != 0) fail(file, "cannot be read");
    if (::stat(other.c_str(), &model) != 0) return;
    // If only the owner may read the file, its group does not matter to a user who cannot change it.
    if (own.st_uid == model.st_uid && (own.st_gid == model.st_gid || ::geteuid() != 0)) return;
    if (::lchown(file.c_str(), model.st_uid, model.st_gid) == 0) return;
    throw Failure{exit_no, file.string() + ": cannot be given to user " + std::to_string(model.st_uid) +
                               ", who owns the old file: " + std::strerror(errno) + ": run this as root"};
}

void rename_file(const std::filesystem::path& from, const std::filesystem::path& to) {
    if (::rename(from.c_str(), to.c_str()) != 0) fail(from, "cannot be renamed");
    sync_replaced(to);
}

bool make_private_directory(const std::filesystem::path& directory) {
    std::error_code error;
    if (std::filesystem::is_directory(directory, error)) return false;
    if (::mkdir(directory.c_str(), 0700) != 0 || ::chmod(directory.c_str(), 0700) != 0)
        fail(directory, "cannot be created");
    sync_directory(directory_of(directory));
    return true;
}

}  // namespace bellwether::cli
