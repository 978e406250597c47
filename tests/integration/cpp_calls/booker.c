/* The work `books` of program.cpp with a guard of C. It takes a guard at each grant, and works under the first. */
#include <bellwether.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(void) {
    bw_session* session = bw_session_open(getenv("BELLWETHER_RUN_DIR"), "orders", NULL, 0);
    bw_guard* first = NULL;
    setlinebuf(stdout);
    for (int has_booked = 0;;) {
        const bw_event event = bw_session_next(session, 20);
        if (event.kind == BW_REVOKE) bw_session_revoked(session);
        if (event.kind == BW_GRANTED) puts("begins");
        if (event.kind == BW_GRANTED && first == NULL) first = bw_guard_open(session, event.token);
        if (first == NULL || has_booked || access("go", F_OK) != 0) continue;
        char command[64];
        puts(bw_guard_may_act(first) ? "may act" : "may not act");
        snprintf(command, sizeof command, "./book %llu", (unsigned long long)bw_guard_granted_token(first));
        has_booked = system(command) != -1;
    }
}
