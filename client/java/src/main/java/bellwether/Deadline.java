package bellwether;

import bellwether.internal.Platform;

/** The deadline of one line, by each clock of a {@link Moment}. It was {@code span} away when it was sent. */
record Deadline(long monotonic, long uptime, long timeOfDay, long span) {
    static Deadline of(Line line, Moment now) {
        long monotonic = line.number("monotonic_valid_until_ns");
        long uptime = line.number("valid_until_ns");
        long left = monotonic - now.monotonic();
        // With LXCFS, the uptime is that of the container, and so lags behind the clock of the daemon.
        long ownUptime = now.uptime() < 0 ? uptime : Math.min(uptime, now.uptime() + Platform.UPTIME_STEP + left);
        return new Deadline(monotonic, ownUptime, now.timeOfDay() + left, uptime - line.number("clock_ns"));
    }

    /** The time for work. It ends a tenth of the lease early, so that the work has time to notice. */
    long timeLeft(Moment now) {
        long despiteSleep = now.uptime() < 0 ? timeOfDay - now.timeOfDay() : uptime - now.uptime();
        return Math.min(monotonic - now.monotonic() - span / 10,
                despiteSleep - Math.max(span / 10, Platform.UPTIME_STEP));
    }

    /** The time until it has surely passed. */
    long untilPassed(Moment now) {
        return Math.min(monotonic - now.monotonic(), now.uptime() < 0 ? Long.MAX_VALUE : uptime - now.uptime());
    }
}
