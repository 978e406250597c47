package bellwether;

/** The wait for a lock. Its end moves, because a short timeout holds only while an obstacle stands. */
final class LockWait extends Wait {
    private static final long LATE_NEWS = 200_000_000; // A host may hear so late of a release on another host.
    private static final long LEAST_WAIT = 1_000_000_000; // A free lock needs an election.
    private static final long LONGEST_TRY = 5_000_000_000L; // Of a try-lock, while the daemon names no obstacle.
    private static final long LONGEST_LIMIT_PAUSE = 2_000_000_000L;

    private Line obstacle; // The last one; null if none was named.
    private boolean stands;
    private long firstObstacleAt;

    LockWait(long timeout) {
        super(timeout);
    }

    static boolean isLimit(Line line) {
        return line.text("event").equals("lost") && line.text("reason").equals("limit");
    }

    void hear(Line line, long now) {
        String event = line.text("event");
        if (event.equals("pending") && !line.text("reason").equals("not_leading") || isLimit(line)) {
            if (obstacle == null) firstObstacleAt = now;
            obstacle = line;
            stands = true;
        } else if (event.equals("pending") || event.equals("joined") || event.equals("granted")) {
            clear();
        }
    }

    void clear() {
        stands = false;
    }

    boolean isHeld() {
        return stands && obstacle.text("reason").equals("held");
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
    BellwetherException failure(String why) {
        String text = obstacle != null && (stands || why.isEmpty()) ? obstacle.text("text") : why;
        return new BellwetherException("timeout",
                "this call did not get the lock within " + Options.text(timeout) + (text.isEmpty() ? "" : ": " + text));
    }
}
