// Creates a socket that no other user can connect to before its permissions are set.
#pragma once

#include <sys/stat.h>

namespace bellwether::node {

// While this object exists, new files give no access to others. It affects the whole process, so use it only for a
// moment.
class NarrowUmask {
public:
    NarrowUmask() : before_{::umask(0177)} {}
    ~NarrowUmask() { ::umask(before_); }
    NarrowUmask(const NarrowUmask&) = delete;
    NarrowUmask& operator=(const NarrowUmask&) = delete;

private:
    mode_t before_;
};

}  // namespace bellwether::node
