// Loaded with LD_PRELOAD, this adds $CLOCK_AHEAD seconds to the time of day. Linux has no namespace for that clock.
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long ahead;

__attribute__((constructor)) static void read_setting(void) {
    const char* setting = getenv("CLOCK_AHEAD");
    ahead = setting == NULL ? 0 : atol(setting);
}

int clock_gettime(clockid_t clock, struct timespec* time) {
    const int result = (int)syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += ahead;
    return result;
}
