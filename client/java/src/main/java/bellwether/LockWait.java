package bellwether;

/** The wait for a lock. Its end moves, because a short timeout holds only while an obstacle stands. */
final class LockWait extends Wait {
    static final long LEAST_WAIT = 1_000_000_000; // A free lock needs an election.

    private static final long LATE_NEWS = 200_000_000; // A host may hear so late of a release on another host.
    private static final long LONGEST_TRY = 5_000_000_000L; // Of a try-lock, while the daemon names no obstacle.
    private static final long LONGEST_LIMIT_PAUSE = 2_000_000_000L;

    private String lastText = ""; // Of the last obstacle or limit that the daemon has named.
    private boolean stands;
    private Long firstObstacleAt;

    LockWait(long timeout) {
        super(timeout);
    }

    static boolean isLimit(Line line) {
        return line.text("event").equals("lost") && line.text("reason").equals("limit");
    }

    /** A limit is no obstacle that shortens the wait, because the lock may be free, and a limit soon passes. */
    void hear(Line line, long now) {
        String event = line.text("event");
        if (event.equals("pending") && !line.text("reason").equals("not_leading")) {
            if (firstObstacleAt == null) firstObstacleAt = now;
            lastText = line.text("text");
            stands = true;
        } else if (isLimit(line)) {
            lastText = line.text("text");
            clear();
        } else if (event.equals("pending") || event.equals("joined") || event.equals("granted")) {
            clear();
        }
    }

    boolean isHindered() {
        return stands;
    }

    void clear() {
        stands = false;
    }

    /** The pause after a refusal at a limit grows with the wait, because thousands of calls may wait so. */
    long pauseAfterLimit(long now) {
        return Math.min(Math.max((now - start) / 2, Routine.RETRY_AFTER), LONGEST_LIMIT_PAUSE);
    }

    @Override
    long left(long now) {
        long least = stands ? firstObstacleAt - start + LATE_NEWS : timeout == 0 ? LONGEST_TRY : LEAST_WAIT;
        return Math.max(timeout, least) - Math.max(0, now - start);
    }

    @Override
    BellwetherException failure(String reason, String why) {
        String text = stands || why.isEmpty() && !reason.isEmpty() ? lastText : why;
        return BellwetherException.timeout(reason,
                "this call did not get the lock within " + Options.text(timeout) + (text.isEmpty() ? "" : ": " + text));
    }
}
