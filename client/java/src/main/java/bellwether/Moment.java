package bellwether;

import bellwether.internal.Platform;

/**
 * Now, in nanoseconds. The monotonic clock is exact, but stands still while the host sleeps. The uptime goes on, but is
 * coarse, and -1 where it cannot be read; the time of day stands in for it there.
 */
record Moment(long monotonic, long uptime, long timeOfDay) {
    static Moment now() {
        return new Moment(System.nanoTime(), Platform.uptime(), System.currentTimeMillis() * 1_000_000);
    }
}
