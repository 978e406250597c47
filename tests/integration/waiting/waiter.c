/* The program for the C library, which knows no jobs and no sets. __init__.py describes it. */
#include <bellwether.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static volatile sig_atomic_t is_stopped;

static void stop(int number) { is_stopped = number; }

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

/* Returns whether the call has timed out. */
static int ask(double timeout) {
    bw_session* session = bw_session_open(getenv("BELLWETHER_RUN_DIR"), getenv("ELECTION"), NULL, 0);
    if (session == NULL) abort();
    int is_granted = 0;
    for (const double end = now() + timeout; !is_granted && !is_stopped && now() < end;) {
        is_granted = bw_session_next(session, 50).kind == BW_GRANTED;
    }
    if (!is_stopped) puts(is_granted ? "begins" : "timeout: ");
    fflush(stdout);
    bw_session_close(session);
    return !is_granted && !is_stopped;
}

int main(void) {
    const char* timeout = getenv("TIMEOUT");
    signal(SIGTERM, stop);
    while (ask(timeout == NULL ? 1e9 : atof(timeout)) && getenv("LOOP") != NULL) {
    }
    return 0;
}
