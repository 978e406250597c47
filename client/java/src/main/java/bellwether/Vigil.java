package bellwether;

/**
 * Decides when a job or a lock has expired. The daemon holds new deadlines back while a line is unread, so a process
 * that has stalled has an old deadline although its daemon may have led throughout. The work therefore ends only after
 * the process has listened in vain, and the time of a stall does not count as listening. Times are nanoseconds.
 */
final class Vigil {
    /** The next holder waits so long after a lost lease, unless half a lease is less. */
    static final long STEP_MARGIN = 500_000_000;

    private long patience; // For how long the process listens.
    private long rest; // Until the work ends, as of lookedAt.
    private long lookedAt;
    private Long lastSentAt;

    /** Takes a deadline. The next one comes with the next heartbeat, which may take longer than the margin. */
    void hear(Deadline deadline, long now) {
        long sentAt = deadline.monotonic() - deadline.span();
        long heartbeat = deadline.span() / 4; // The slowest that a daemon allows.
        if (lastSentAt != null) heartbeat = Math.min(heartbeat, sentAt - lastSentAt);
        patience = Math.max(Math.min(deadline.span() / 2, STEP_MARGIN), heartbeat * 3 / 2);
        rest = patience;
        lookedAt = now;
        lastSentAt = sentAt;
    }

    /** Takes the time that the deadline leaves, and returns the time until the next look. With none, the work ends. */
    long look(long left, long now) {
        long step = patience / 10;
        long listened = Math.min(now - lookedAt, 2 * step); // A longer gap between two looks is a stall.
        rest = Math.max(left, Math.min(patience, rest - listened));
        lookedAt = now;
        return rest > patience ? rest - patience : Math.min(rest, step);
    }
}
