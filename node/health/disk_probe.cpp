#include "node/health/disk_probe.hpp"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "node/os/clock.hpp"
#include "node/os/descriptor.hpp"
#include "node/os/thread.hpp"
#include "protocol/base/wording.hpp"

namespace bellwether::node {

namespace {

using namespace std::chrono_literals;
using protocol::Duration;
using protocol::Time;
using protocol::Trouble;

constexpr Duration probe_every = 15s;
constexpr Duration look_every = 1s;  // And probe, while the disk is suspect.
constexpr Duration hangs_after = 10s;  // More than the lease.
constexpr off_t room_needed = off_t{128} << 10U;  // For the first record of a job.

// Returns errno, or 0. The room is only reserved, so one block is written.
int try_to_write(const std::filesystem::path& path) {
    const Descriptor file{::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)};
    if (!file) return errno;
    int error = ::posix_fallocate(file.get(), 0, room_needed);
    if (error == EOPNOTSUPP || error == EINVAL) error = 0;
    if (error == 0 && (::write(file.get(), "probe", 5) < 0 || ::fdatasync(file.get()) != 0)) error = errno;
    ::unlink(path.c_str());
    return error;
}

}  // namespace

DiskProbe::DiskProbe(std::filesystem::path directory, Duration lease)
    : directory_{std::move(directory)}, lease_{lease}, due_{clock_now() + probe_every} {
    thread_.start([this] { return turn(); });
}

void DiskProbe::suspect() {
    thread_.post([this] { due_ = protocol::long_ago; });
}

std::optional<Trouble> DiskProbe::trouble(Time now) const {
    const std::lock_guard lock{mutex_};
    if (now - lease_ - hangs_after < probing_since_) return trouble_;
    return Trouble{"slow_disk", "a write hangs"};
}

SocketThread::Rest DiskProbe::turn() {
    if (clock_now() >= due_ || looks_bad()) {
        std::unique_lock lock{mutex_};
        probing_since_ = clock_now();
        lock.unlock();
        std::optional<Trouble> found;
        if (const auto failure = try_alone("the probe of the disk", [&] { found = probe(); })) {
            found = Trouble{"disk_fails", *failure};
        }
        due_ = clock_now() + (found || was_slow_ ? look_every : probe_every);
        lock.lock();
        probing_since_ = protocol::never;
        trouble_ = std::move(found);
    }
    return {.until = clock_now() + look_every};
}

// This costs no write. It does not see a quota, or a disk that is slow.
bool DiskProbe::looks_bad() const {
    struct statvfs disk{};
    if (::statvfs(directory_.c_str(), &disk) != 0) return true;
    const auto blocks = ::geteuid() == 0 ? disk.f_bfree : disk.f_bavail;
    const bool lacks_room = disk.f_blocks != 0 && std::cmp_less(blocks * disk.f_frsize, room_needed);
    return (disk.f_flag & ST_RDONLY) != 0 || lacks_room || (disk.f_files != 0 && disk.f_favail == 0);
}

// One slow write may have waited for another program, or for this process to run.
std::optional<Trouble> DiskProbe::probe() {
    const Time begin = clock_now();
    const int error = try_to_write(directory_ / "probe");
    const Duration took = clock_now() - begin;
    const bool stays_slow = std::exchange(was_slow_, took >= lease_) && took >= lease_;
    if (error == EMFILE || error == ENFILE) return trouble_;  // That says nothing new of the disk.
    if (error != 0) {
        return Trouble{error == ENOSPC || error == EDQUOT ? "disk_full" : "disk_fails",
                       directory_.string() + ": " + std::generic_category().message(error)};
    }
    if (!stays_slow) return std::nullopt;
    return Trouble{"slow_disk",
                   "a write takes " + protocol::text(took) + ", and the lease is " + protocol::text(lease_)};
}

}  // namespace bellwether::node
