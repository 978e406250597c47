// While this exists, this process can open nothing.
#pragma once

#include <cerrno>
#include <system_error>

#include <sys/resource.h>

namespace bellwether::tests {

class NoDescriptors {
public:
    NoDescriptors() {
        // UBSan needs a pipe when it first checks a call through a virtual table, such as that for the text of an
        // error.
        (void)std::generic_category().message(EMFILE);
        ::getrlimit(RLIMIT_NOFILE, &before_);
        // The standard descriptors are taken. With a limit of 0, poll() would fail on other threads.
        const rlimit none{.rlim_cur = 3, .rlim_max = before_.rlim_max};
        ::setrlimit(RLIMIT_NOFILE, &none);
    }
    ~NoDescriptors() { ::setrlimit(RLIMIT_NOFILE, &before_); }
    NoDescriptors(const NoDescriptors&) = delete;
    NoDescriptors& operator=(const NoDescriptors&) = delete;

private:
    rlimit before_{};
};

}  // namespace bellwether::tests
