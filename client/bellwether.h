/* The client library for C, and for every language that can call C. See docs/client.md.
 *
 * A handle may be used by one thread at a time, a bw_guard by all threads at once. No function calls back, and none
 * throws. Handles must not be NULL. If no descriptor is left when a handle is opened, ZeroMQ may abort the process. A
 * child made by fork() must not use a handle.
 * A negative `timeout_ms` counts as 0. No wait is endless, because a handle must be called regularly. */
#ifndef BELLWETHER_H
#define BELLWETHER_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define BW_EXPORT __attribute__((visibility("default")))

/* Watching the leader. */

typedef struct bw_watch bw_watch;

typedef struct {
    const char* leader; /* "" if no leader is known. Texts are valid until the next call with this handle. */
    const char* reason;
    uint64_t token; /* 0 if there is none. */
    int is_leader;  /* This host leads. */
} bw_leader;

/* `run_dir` is a node's own directory. If `election` is NULL, it is "default". On failure the functions ..._open()
 * return NULL, and write a sentence to `error` if that is not NULL. */
BW_EXPORT bw_watch* bw_watch_open(const char* run_dir, const char* election, char* error, size_t error_size);
BW_EXPORT void bw_watch_close(bw_watch* watch);

/* Returns 1 if there was a change, which is then in `leader`; 0 if there was none within the time, or if a signal
 * interrupted the wait; -1 after an error. */
BW_EXPORT int bw_watch_next(bw_watch* watch, int timeout_ms, bw_leader* leader);

/* Readable when bw_watch_next() should be called. Edge-triggered: call that with a timeout of 0 until it returns 0,
 * then wait for the descriptor, but for 1 s at most, because silence of the daemon is a change, too. */
BW_EXPORT int bw_watch_fd(const bw_watch* watch);

/* Standing for leadership. */

typedef struct bw_session bw_session;

typedef enum {
    BW_NOTHING = 0,
    BW_JOINED,   /* The session stands. */
    BW_GRANTED,  /* Begin to act with `token`, until `time_ns`. */
    BW_EXTENDED, /* Go on acting, until `time_ns`. */
    BW_REVOKE,   /* Stop by `time_ns`, then call bw_session_revoked(); `text` is the reason. */
    BW_LOST,     /* Stop at once; `token` is no longer valid. */
    BW_HELD,     /* The daemon watches the process whose pid is `token`, if it can. */
    BW_REFUSED,  /* This session is over; `text` says why. */
    BW_WAITING,  /* The session does not stand, or cannot lead now; `text` says why. It tries again by itself. */
    BW_LEADER,   /* The node `text` leads, with `token`. */
    BW_BROKEN    /* No memory or no descriptor is left. A token runs out, and the session stands again by itself. */
} bw_event_kind;

typedef struct {
    bw_event_kind kind;
    uint64_t token;
    uint64_t time_ns; /* CLOCK_BOOTTIME */
    const char* text; /* Never NULL; valid until the next call with this handle. */
} bw_event;

BW_EXPORT bw_session* bw_session_open(const char* run_dir, const char* election, char* error, size_t error_size);
BW_EXPORT void bw_session_close(bw_session* session); /* Resigns. */

/* Returns BW_NOTHING if there was no event within the time. Call it at least once a second, or when the descriptor is
 * readable, which also happens because time has passed. Edge-triggered: call it with a timeout of 0 until it returns
 * BW_NOTHING, then wait for the descriptor. */
BW_EXPORT bw_event bw_session_next(bw_session* session, int timeout_ms);
BW_EXPORT int bw_session_fd(const bw_session* session);

/* Call this when the process has stopped acting, as BW_REVOKE asks. The session still stands. */
BW_EXPORT void bw_session_revoked(bw_session* session);
/* Ends the session: the process neither acts nor stands any more. */
BW_EXPORT void bw_session_resign(bw_session* session);

/* Makes the daemon wait for the end of this child process, too, before it releases leadership. Returns 0 if the session
 * does not stand at present. */
BW_EXPORT int bw_session_hold(bw_session* session, uint32_t pid);

/* Acting. A guard is the right to act under one token: once it has said no, it says no for good. Any thread may use a
 * guard, until it is closed, and also after its session was closed. */

typedef struct bw_guard bw_guard;

/* Open a new guard at each BW_GRANTED, with the token of that event. NULL if the token is 0, or no memory is left. */
BW_EXPORT bw_guard* bw_guard_open(const bw_session* session, uint64_t granted_token);
BW_EXPORT void bw_guard_close(bw_guard* guard);
BW_EXPORT int bw_guard_may_act(const bw_guard* guard);
BW_EXPORT uint64_t bw_guard_token(const bw_guard* guard); /* 0 if this process may not act. */
/* It never changes, so the last step has it after BW_REVOKE, too. */
BW_EXPORT uint64_t bw_guard_granted_token(const bw_guard* guard);

#ifdef __cplusplus
}
#endif

#endif
