// Loaded with LD_PRELOAD, this lets one call fail for lack of memory. memory.py says which, through a shared file.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NEXT(function) ((__typeof__(&function))dlsym(RTLD_NEXT, #function))

void* __libc_malloc(size_t size);
void* __libc_calloc(size_t count, size_t size);
void* __libc_realloc(void* block, size_t size);
__attribute__((weak)) void* zmq_msg_data(void* message);  // A command of `run` has no libzmq.

static struct Plan {
    _Atomic int64_t left;  // The call that brings it to 0 fails.
    _Atomic int64_t has_failed;
    _Atomic int64_t reader;  // The thread that has met `after`.
    int64_t pid;
    int64_t least;
    char call[32], library[32], thread[32], after[32], before[32];
}* plan;

__attribute__((constructor)) static void map_plan(void) {
    const int file = open(getenv("MEMORY_PLAN"), O_RDWR);
    void* mapped = mmap(NULL, sizeof *plan, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) plan = mapped;
    close(file);
}

static bool is_armed(void) { return plan != NULL && plan->left > 0 && (plan->pid == 0 || plan->pid == getpid()); }

static bool has_word(const void* text, size_t size, const char* word) {
    return word[0] != 0 && memmem(text, size, word, strlen(word)) != NULL;
}

static void begin_at(const void* text, size_t size) {
    if (is_armed() && plan->reader == 0 && has_word(text, size, plan->after)) plan->reader = gettid();
}

static void end_at(const void* text, size_t size) {
    if (is_armed() && plan->reader != 0 && has_word(text, size, plan->before)) plan->left = 0;
}

static bool is_on_thread(void) {
    if (strcmp(plan->thread, "reader") == 0) return gettid() == plan->reader;
    if (strcmp(plan->thread, "main") == 0) return gettid() == getpid();
    char name[17] = "";
    prctl(PR_GET_NAME, name);
    return strncmp(name, plan->thread, strlen(plan->thread)) == 0;
}

static bool is_in_library(const void* code) {
    Dl_info place;
    return plan->library[0] == 0 || (dladdr(code, &place) != 0 && strstr(place.dli_fname, plan->library) != NULL);
}

static bool fails(const char* call, size_t size, const void* caller) {
    if (!is_armed() || strcmp(call, plan->call) != 0 || (plan->after[0] != 0 && plan->reader == 0)) return false;
    if ((int64_t)size < plan->least || !is_on_thread() || !is_in_library(caller) || --plan->left != 0) return false;
    plan->has_failed = 1;
    errno = ENOMEM;
    return true;
}

#define FAILS(call, size) fails(call, size, __builtin_return_address(0))

void* malloc(size_t size) { return FAILS("malloc", size) ? NULL : __libc_malloc(size); }
void* calloc(size_t count, size_t size) { return FAILS("malloc", count * size) ? NULL : __libc_calloc(count, size); }
void* realloc(void* block, size_t size) { return FAILS("malloc", size) ? NULL : __libc_realloc(block, size); }

int setenv(const char* name, const char* value, int replaces) {
    return FAILS("setenv", 0) ? -1 : NEXT(setenv)(name, value, replaces);
}

int open(const char* path, int flags, ...) {
    va_list further;
    va_start(further, flags);
    const int mode = (flags & O_CREAT) != 0 ? va_arg(further, int) : 0;
    va_end(further);
    begin_at(path, strlen(path));
    return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

ssize_t send(int socket, const void* bytes, size_t size, int flags) {
    end_at(bytes, size);
    return FAILS("send", size) ? -1 : sendto(socket, bytes, size, flags, NULL, 0);
}

int zmq_msg_recv(void* message, void* socket, int flags) {
    const int size = NEXT(zmq_msg_recv)(message, socket, flags);
    if (size > 0) begin_at(zmq_msg_data(message), (size_t)size);
    return size;
}

int zmq_msg_send(void* message, void* socket, int flags) {
    enum { send_more = 2 };
    static _Thread_local bool is_in_message;
    if (is_in_message && FAILS("later part", 0)) return -1;
    const int size = NEXT(zmq_msg_send)(message, socket, flags);
    is_in_message = size >= 0 && (flags & send_more) != 0;
    return size;
}
