// While this exists no thread can start in this process, as if the system had too many.
#pragma once

#include <cstddef>

#include <pthread.h>

namespace bellwether::tests {

class NoNewThreads {
public:
    NoNewThreads() {
        ::pthread_getattr_default_np(&before_);
        pthread_attr_t too_large = before_;
        ::pthread_attr_setstacksize(&too_large, std::size_t{1} << 60U);  // No address space has room for this stack.
        ::pthread_setattr_default_np(&too_large);
    }
    ~NoNewThreads() {
        ::pthread_setattr_default_np(&before_);
        ::pthread_attr_destroy(&before_);
    }
    NoNewThreads(const NoNewThreads&) = delete;
    NoNewThreads& operator=(const NoNewThreads&) = delete;

private:
    pthread_attr_t before_{};
};

}  // namespace bellwether::tests
