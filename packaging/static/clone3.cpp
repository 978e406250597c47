// Linked into the static programs only. glibc starts a thread with clone3(), and with clone() only if that fails with
// ENOSYS. Older sandboxes, such as that of Docker before 20.10.10, answer EPERM, so no thread could start there. This
// replaces glibc's wrapper of the call, and makes it always use clone().
#include <cerrno>
#include <cstddef>

// NOLINTNEXTLINE(bugprone-reserved-identifier): glibc calls this name.
extern "C" int __clone3(void* /*arguments*/, std::size_t /*size*/, int (* /*function*/)(void*), void* /*argument*/) {
    errno = ENOSYS;
    return -1;
}
