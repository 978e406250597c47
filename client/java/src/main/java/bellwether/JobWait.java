package bellwether;

import java.util.concurrent.TimeUnit;

/** The wait of a scheduled job. Without a timeout of the caller, it begins anew while the daemon says that it stops. */
final class JobWait extends Wait {
    private static final long DEFAULT = 60_000_000_000L;

    private long renewal; // So much longer than the timeout.

    JobWait(long timeout) {
        super(timeout == 0 ? DEFAULT : timeout);
    }

    void hear(Line line, long now) {
        if (!line.fields().containsKey("wait_up_to_s")) return;
        long longest = TimeUnit.SECONDS.toNanos(line.number("wait_up_to_s"));
        renewal = Math.max(0, Math.min(now - start, longest - timeout));
    }

    @Override
    long left(long now) {
        return super.left(now) + renewal;
    }
}
